"""Builds frames in the on-disk format."""

from __future__ import annotations

import struct
import zlib

SKIP, TRAILER, FIRST = 2, 32, 128


def frame(key: bytes, value: bytes, flags: int = 0, time: int = 0x6B01286C, random: int = 0x0186C71C) -> bytes:
    head = struct.pack("<7I", time, random, flags, zlib.crc32(key), len(key), zlib.crc32(value), len(value))
    begin = struct.pack("<II", 0x47DA66B5, zlib.crc32(head))
    return begin + head + key + value + struct.pack("<I", 0xACC50F5D)


TYPED = frame(b"", b'{"type":"a/b"}', SKIP | 16 | 1024 | 131072, 0, 0)
"""The metadata of the next entry."""


def position(text: bytes) -> bytes:
    """A cursor frame of an HTTP stream of entries."""
    return frame(b"ringo-position", text, SKIP, 0, 0)


def event(data: bytes, *entries: bytes) -> bytes:
    """Appends an event to the contents of a journal file."""
    whole = data + b"".join(entries)
    rest = struct.pack("<QQQII", len(whole), 1, 0, len(whole) - len(data), 0)
    return whole + frame(b"", rest, SKIP | TRAILER, 0, 0)


def journal() -> bytes:
    """A journal's file without events."""
    return frame(b"", b"8 random", SKIP | FIRST, 0, 0)
