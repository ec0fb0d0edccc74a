"""A client of Ringo, and a reader of its data files. Python 3.9 or later, nothing else.

    with Ringo("127.0.0.1:15000") as ringo:
        ringo.create("archive")
        ringo.put("archive", "greeting", b"hello, world")
        ringo.get("archive", "greeting")          # [b"hello, world"]

Domains and keys are bytes; a ``str`` stands for its UTF-8. Values are bytes. Times to wait are in
seconds, sizes in bytes, entry and chunk ids upper-case hex digits. See ``docs/python.md``.
"""

from __future__ import annotations

import base64
import copy
import datetime
import hashlib
import http.client
import io
import json
import math
import os
import random
import re
import socket
import ssl
import struct
import threading
import time
import urllib.parse
import uuid
import weakref
import zlib
from typing import (
    Any,
    BinaryIO,
    Callable,
    Dict,
    Iterable,
    Iterator,
    List,
    Literal,
    Mapping,
    NamedTuple,
    Optional,
    Protocol,
    Sequence,
    Tuple,
    TypeVar,
    Union,
    overload,
)

Name = Union[str, bytes]
"""A domain or a key: bytes, or text that stands for its UTF-8."""

Time = Union[float, datetime.datetime]
"""Seconds since 1970, or a date with its time."""

T = TypeVar("T")


class Readable(Protocol):
    """What bytes are read from: a file, a reply."""

    def read(self, size: int = ..., /) -> bytes: ...


Value = Union[bytes, bytearray, memoryview, Readable, Iterable[bytes]]
"""A value to put: bytes, a file opened for bytes, or its parts one after the other."""

# ---------------------------------------------------------------------------------------------
# Errors


class RingoError(Exception):
    """What went wrong. ``code`` does not change between versions, ``message`` may.

    ``status`` is the reply's, 0 if there was none. Of a put that failed, ``stored`` is False if the
    value is not stored and will not be, and None if it may be; with the ``idempotency_key`` it can
    be put again and is stored once. Of a stream, ``next`` is the cursor to go on from, if known, and
    of :meth:`Ringo.put_many`, ``item`` is the number of the item, from 0.
    """

    def __init__(self, code: str, message: str, status: int = 0) -> None:
        super().__init__(f"{message} ({code})")
        self.code = code
        self.message = message
        self.status = status
        self.stored: Optional[bool] = None
        self.idempotency_key: Optional[str] = None
        self.next: Optional[str] = None
        self.item: Optional[int] = None
        self.retry_after = 0.0

    def __reduce__(self) -> Tuple[Any, ...]:
        # Without this, pickle would call the constructor with the text alone.
        return Exception.__new__, (type(self), *self.args), vars(self)


class NotFound(RingoError):
    """There is no such domain, table, key, node or path."""


class DomainExists(RingoError):
    """The domain or table to create exists already."""


class Conflict(RingoError):
    """A key of a table has not the version that it was to have, but ``version``, 0 if it has no value."""

    version = 0


class Refused(RingoError):
    """The request is wrong as it is: a parameter, a key or a value that is too long."""


class Full(RingoError):
    """The nodes hold all they may: gets go on, puts do not."""


class Fault(RingoError):
    """A fault of the node, or a reply that is none of Ringo's."""


class Unavailable(RingoError):
    """It cannot be done now; worth another try, which the client has made until the time was up."""


class TimedOut(Unavailable):
    """There was no answer in time."""


class ConnectionLost(Unavailable):
    """There is no connection, or it ended before the reply."""


class CutOff(Unavailable):
    """A reply ended before its end, or says so itself: what came of it is not the whole."""


class Damaged(RingoError):
    """Bytes are not those that were written. ``places`` has a sentence for each place.

    Of a stream, ``next`` is the place of an entry that no copy can read now; with one more behind
    its colon (``0:5`` after ``0:4``) it goes on behind that.
    """

    def __init__(self, places: List[str]) -> None:
        more = f" and {len(places) - 1} more" if len(places) > 1 else ""
        super().__init__("damaged", places[0] + more)
        self.places = places


_NOT_FOUND = {"no-such-domain", "no-such-table", "no-such-key", "no-such-path"}

# The errors of the Erlang gateway, which are sentences without a code.
_CODES = {
    "domain already exists": "domain-exists",
    "Domain doesn't exist": "no-such-domain",
    "Create flag missing": "create-flag-missing",
    "Invalid request": "invalid-request",
    "Key too large": "bad-key",
    "Key not found": "no-such-key",
    "Unknown domain": "no-such-domain",
    "Request timeout": "timeout",
    "Empty ring": "no-nodes",
}

_UNAVAILABLE = {
    "timeout",
    "unavailable",
    "busy",
    "no-nodes",
    "too-many-connections",
    "too-many-requests",
    "error",
}


def _error(code: str, message: str, status: int = 0) -> RingoError:
    """The error of a code, whether a reply's status or a line of a stream tells it."""
    if code in _NOT_FOUND:
        return NotFound(code, message, status)
    if code in ("domain-exists", "table-exists"):
        return DomainExists(code, message, status)
    if code == "version-conflict":
        return Conflict(code, message, status)
    if code == "damaged":
        return Damaged([message])
    if status == 408 or code in ("timeout", "outcome-unknown"):
        return TimedOut(code, message, status)
    if status == 503 or code in _UNAVAILABLE:
        return Unavailable(code, message, status)
    if status == 507 or code == "full":
        return Full(code, message, status)
    return Fault(code, message, status) if status >= 500 or code == "internal" else Refused(code, message, status)


def _failure(status: int, headers: http.client.HTTPMessage, body: bytes) -> RingoError:
    code, message = "", body[:200].decode("utf-8", "replace")
    try:
        said = json.loads(body)
    except ValueError:
        said = None
    if isinstance(said, list) and len(said) == 2 and said[0] == "error":
        said = said[1]
    if isinstance(said, str):
        code, message = _CODES.get(said, "error"), said
    elif isinstance(said, dict) and "code" in said:
        code, message = str(said["code"]), str(said.get("message", ""))
    result = headers.get("Ringo-Result")
    if code == "no-such-key" and result == "no-such-domain":
        code, message = result, "Domain doesn't exist"
    error = _error(code, message, status) if code else Fault("unexpected-reply", f"status {status}: {message}", status)
    if isinstance(error, Conflict):
        error.version = int(said["version"])
    if not code and status in (408, 503):
        error = _error("unavailable", f"status {status}: {message}", status)
    if result in ("not-stored", "no-such-domain") or code == "no-such-domain":
        error.stored = False
    retry_after = headers.get("Retry-After") or ""
    error.retry_after = float(retry_after) if retry_after.isdigit() else 0.0
    return error


# ---------------------------------------------------------------------------------------------
# What replies hold


class Created(NamedTuple):
    """The owner of a new domain's first chunk, and that chunk's id."""

    node: str
    chunk: str


class Stored(NamedTuple):
    """Where a value was put: owner, chunk, entry id."""

    node: str
    chunk: str
    id: str


class Domain(NamedTuple):
    """A domain or table: its name, the id of its first chunk, what it was created with, its chunks' number.

    ``nrepl`` is None if every node has a copy.
    """

    name: bytes
    id: str
    nrepl: Optional[int]
    keycache: bool
    noindex: bool
    chunks: int
    table: bool = False


class Entry(NamedTuple):
    """What one put stored. ``time`` is in seconds since 1970, by the writer's clock."""

    key: bytes
    value: bytes
    id: str
    time: int


class Versioned(NamedTuple):
    """What a key of a table is set to, and the version that it got then."""

    value: bytes
    version: int


class TableItem(NamedTuple):
    """A key of a table and what it is set to."""

    key: bytes
    value: bytes
    version: int


class Change(NamedTuple):
    """A change of a table, with the place that goes on behind it.

    ``event`` is ``put``, ``delete``, ``caught-up`` (all that was there when the watch began has come) or ``reset``
    (the watch was away for too long: forget the keys that this covers; those that exist follow).
    """

    event: str
    key: Optional[bytes]
    value: Optional[bytes]
    version: int
    next: str
    partition: Optional[Tuple[int, int]] = None
    """The partition of a ``reset``, and how many there are."""

    def covers(self, key: bytes) -> bool:
        """Whether a ``reset`` covers a key."""
        return self.partition is not None and zlib.crc32(key) % self.partition[1] == self.partition[0]


class StreamedEntry(NamedTuple):
    """An :class:`Entry` of a stream, with the cursor that goes on behind it."""

    key: bytes
    value: bytes
    id: str
    time: int
    next: str


# ---------------------------------------------------------------------------------------------
# Connections

_BLOCK = 256 * 1024
_LARGEST_PART = 1024 * 1024
"""The gateway takes chunks of a body up to this."""
_LONGEST_LINE = 512 * 1024 * 1024
_LONGEST_VALUE = 0xFFFFFFFF
_IDLE_LIMIT = 60.0
"""A gateway closes a connection that is idle for 75 s."""
_IDLE_MOST = 32


class _Deadline:
    """Until when a call may take."""

    def __init__(self, seconds: float) -> None:
        if not seconds > 0:
            raise ValueError(f"timeout is {seconds}; it has to be more than 0 seconds")
        self._end = time.monotonic() + seconds
        self._patience = seconds

    def begin_attempt(self, is_shared: bool) -> None:
        """Leaves half of the time to the next node, as a node that is silent must not use up all of it."""
        self._patience = self.left() / 2 if is_shared else self.left()

    def left(self) -> float:
        return max(0.0, self._end - time.monotonic())

    def wait(self) -> float:
        """How long to wait for the next bytes; 0 would mean not to wait."""
        return max(0.001, min(self._patience, self.left()))

    def for_gateway(self) -> int:
        """Milliseconds that a gateway gets: less than all, so that its answer comes in time."""
        return max(1, min(60_000, int(self.wait() * 900)))


class Reply:
    """A reply that is read bit by bit. Its connection goes back when it is read to its end. One thread."""

    def __init__(
        self,
        connections: _Connections,
        connection: http.client.HTTPConnection,
        sock: socket.socket,
        response: http.client.HTTPResponse,
        wait: Callable[[], float],
    ) -> None:
        self.status = response.status
        self.headers = response.headers
        self._connections = connections
        self._connection: Optional[http.client.HTTPConnection] = connection
        self._sock = sock
        self._response = response
        self._wait = wait
        self._chunked = response.headers.get("Transfer-Encoding", "").lower() == "chunked"
        self._left = 0 if self._chunked else response.length
        self._buffer = bytearray()
        self._ended = False
        connections.add(self)

    def interrupt(self) -> None:
        """Ends the wait of another thread."""
        try:
            # An encrypted socket would forget its keys while the other thread uses them.
            socket.socket.shutdown(self._sock, socket.SHUT_RDWR)
        except OSError:
            pass

    def _more(self) -> bool:
        """Reads some bytes into the buffer; False at the end."""
        if self._ended:
            return False
        if self._connection is None:
            raise ValueError("the reply is closed")
        try:
            self._sock.settimeout(self._wait())
            if self._chunked:
                block = self._response.read1(_BLOCK)
            else:
                block = self._response.read(_BLOCK if self._left is None else min(_BLOCK, self._left))
        except socket.timeout:
            self.close()
            raise TimedOut("timeout", "the rest of the reply did not come in time", self.status) from None
        except (OSError, http.client.HTTPException, ValueError) as broken:
            self.close()
            raise CutOff("cut-off", "the reply was cut off", self.status) from broken
        self._buffer += block
        if not self._chunked and self._left is not None:
            self._left -= len(block)
            if not block and self._left > 0:
                self.close()
                raise CutOff("cut-off", f"the reply was cut off, {self._left} bytes before its end", self.status)
        if not block and not self._chunked and self._left is None:
            self.close()
            raise CutOff("cut-off", "the reply has no length, so nobody knows whether it is whole", self.status)
        if not block or (self._left == 0 and not self._chunked):
            self._end()
        return bool(block)

    def wait_for_first(self) -> None:
        """Waits for the first bytes, or the end."""
        if not self._buffer:
            self._more()

    def wait_up_to(self, seconds: float) -> None:
        """From now on the next bytes may take so long."""
        self._wait = lambda: seconds

    def _end(self) -> None:
        self._ended = True
        connection, self._connection = self._connection, None
        if connection is not None:
            if self._response.will_close or not self._response.isclosed():
                self._response.close()
                connection.close()
            else:
                self._connections.give_back(connection)

    def read(self, size: int = -1, /) -> bytes:
        """Up to ``size`` bytes as soon as there are some, or all that are left; empty at the end."""
        while self._more() if size < 0 else not self._buffer and self._more():
            pass
        return self._take(len(self._buffer) if size < 0 else min(size, len(self._buffer)))

    def exactly(self, size: int) -> bytes:
        """These many bytes; raises CutOff if there are fewer."""
        while len(self._buffer) < size:
            if not self._more():
                raise CutOff("cut-off", "the reply ends in the middle of an item", self.status)
        return self._take(size)

    def until(self, mark: bytes, limit: int) -> Optional[bytes]:
        """The bytes up to a mark, which is passed over; None at the end of the reply."""
        looked = 0
        while True:
            place = self._buffer.find(mark, looked)
            if place >= 0:
                found = self._take(place)
                del self._buffer[: len(mark)]
                return found
            looked = max(0, len(self._buffer) - len(mark) + 1)
            if looked > limit:
                self.close()
                raise Fault("unexpected-reply", f"the reply has no {mark!r} within {limit} bytes", self.status)
            if not self._more():
                if self._buffer:
                    raise CutOff("cut-off", "the reply ends in the middle of an item", self.status)
                return None

    def _take(self, size: int) -> bytes:
        with memoryview(self._buffer) as view:
            taken = bytes(view[:size])
        del self._buffer[:size]
        return taken

    def close(self) -> None:
        """Gives up the rest."""
        connection, self._connection = self._connection, None
        if connection is not None:
            self._response.close()
            connection.close()

    def __enter__(self) -> Reply:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


_ALL_CONNECTIONS: weakref.WeakSet[_Connections] = weakref.WeakSet()


def _after_fork() -> None:
    for connections in _ALL_CONNECTIONS:
        connections.leave_to_parent()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)


class _Connections:
    """Connections that stay open between requests. Any thread."""

    def __init__(self, hosts: List[Tuple[str, str, int]], trust: Optional[ssl.SSLContext]) -> None:
        self._given = self._hosts = hosts
        self._trust = trust
        self._current = 0
        self._open: weakref.WeakSet[Reply] = weakref.WeakSet()
        self._idle: List[Tuple[http.client.HTTPConnection, float]] = []
        self._lock = threading.Lock()
        self._closed = False
        _ALL_CONNECTIONS.add(self)

    def leave_to_parent(self) -> None:
        """Forgets the connections after a fork: two processes on one of them would read each other's replies."""
        self._lock = threading.Lock()
        self._open = weakref.WeakSet()
        idle, self._idle = self._idle, []
        for connection, _ in idle:
            connection.close()

    def take(self, fresh: bool, wait: float) -> http.client.HTTPConnection:
        while not fresh:
            with self._lock:
                if not self._idle:
                    break
                connection, since = self._idle.pop()
            if time.monotonic() - since < _IDLE_LIMIT and _is_open(connection.sock):
                connection.sock.settimeout(wait)
                return connection
            connection.close()
        with self._lock:
            if self._closed:
                raise ValueError("the client is closed")
            scheme, host, port = self._hosts[self._current]
        connection = (
            http.client.HTTPSConnection(host, port, timeout=wait, context=self._trust)
            if scheme == "https"
            else http.client.HTTPConnection(host, port, timeout=wait)
        )
        try:
            connection.connect()
        except ssl.SSLCertVerificationError as failed:
            connection.close()
            hint = "ca or RINGO_CA names the nodes' ca.crt"
            raise Refused("untrusted", f"the certificate of {host}:{port} is not trusted ({hint}): {failed}") from failed
        except OSError as failed:
            connection.close()
            hint = "is a node running there, and is this its HTTP port?"
            raise ConnectionLost("no-connection", f"no connection to {host}:{port}: {failed}; {hint}") from failed
        return connection

    def copy(self) -> _Connections:
        with self._lock:
            return _Connections([*self._hosts[self._current :], *self._hosts[: self._current]], self._trust)

    @property
    def has_others(self) -> bool:
        return len(self._hosts) > 1

    def learn(self, host: Tuple[str, str, int], nodes: List[Dict[str, Any]]) -> None:
        """Takes the nodes of a cluster, if they are reached as this one is: by their names, at one port."""
        scheme, here, port = host
        names = [node["node"].partition("@")[2] for node in nodes]
        if here in names:
            with self._lock:
                # The given hosts come last, as their machines may have been replaced.
                found = [self._hosts[self._current], *((scheme, name, port) for name in names), *self._given]
                self._hosts, self._current = list(dict.fromkeys(found)), 0

    @property
    def current(self) -> Tuple[str, str, int]:
        with self._lock:
            return self._hosts[self._current]

    def follow(self, location: str) -> bool:
        """Goes on with the gateway that a redirect names, if it is known: a token must not go elsewhere."""
        parts = urllib.parse.urlsplit(location)
        host = (parts.scheme, parts.hostname or "", parts.port or (443 if parts.scheme == "https" else 80))
        with self._lock:
            if host not in self._hosts:
                return False
            self._current = self._hosts.index(host)
            idle, self._idle = self._idle, []
        for connection, _ in idle:
            connection.close()
        return True

    def add(self, reply: Reply) -> None:
        """Remembers a reply for :meth:`interrupt`."""
        with self._lock:
            self._open.add(reply)

    def give_back(self, connection: http.client.HTTPConnection) -> None:
        with self._lock:
            # A late reply may come from a gateway that was left meanwhile.
            is_current = (connection.host, connection.port) == self._hosts[self._current][1:]
            if is_current and not self._closed and len(self._idle) < _IDLE_MOST:
                self._idle.append((connection, time.monotonic()))
                return
        connection.close()

    def leave(self, host: Tuple[str, str, int]) -> None:
        """Goes on with another gateway, unless another thread has done so."""
        with self._lock:
            if len(self._hosts) == 1 or self._hosts[self._current] != host:
                return
            self._current = (self._current + 1) % len(self._hosts)
            idle, self._idle = self._idle, []
        for connection, _ in idle:
            connection.close()

    def interrupt(self) -> None:
        """Closes also the connections that a reply is read from, perhaps by other threads."""
        self.close()
        with self._lock:
            replies = list(self._open)
        for reply in replies:
            reply.interrupt()

    def close(self) -> None:
        with self._lock:
            self._closed = True
            idle, self._idle = self._idle, []
        for connection, _ in idle:
            connection.close()


def _host(host: str, scheme: str) -> Tuple[str, str, int]:
    parts = urllib.parse.urlsplit(host if "://" in host else f"{scheme}://{host}")
    if parts.scheme not in ("http", "https") or not parts.hostname or parts.path not in ("", "/") or parts.query:
        raise ValueError(f"{host!r} is no gateway; a gateway is HOST, HOST:PORT or https://HOST:PORT")
    return parts.scheme, parts.hostname, parts.port or 15000


def _is_open(sock: socket.socket) -> bool:
    """Did the other side leave the connection open? What it sent unasked would be no reply either."""
    try:
        sock.setblocking(False)
        # An encrypted socket cannot look at what it would decrypt, and has to be as silent.
        socket.socket.recv(sock, 1, socket.MSG_PEEK)
    except BlockingIOError:
        return True
    except OSError:
        pass
    return False


# ---------------------------------------------------------------------------------------------
# Bodies and names


class _Body:
    """A value to send, in parts, and again if it can be had again."""

    def __init__(self, value: Value) -> None:
        self.length: Optional[int] = None
        self.again = True
        self._value: Any = value
        self._start = 0
        self._used = False
        if isinstance(value, str):
            raise TypeError("a value is bytes, not str; encode it")
        if isinstance(value, (bytes, bytearray, memoryview)):
            self._value = memoryview(value).cast("B")
            self.length = len(self._value)
        elif hasattr(value, "read"):
            if isinstance(value, io.TextIOBase):
                raise TypeError("a file has to be opened for bytes, with 'rb'")
            seekable = getattr(value, "seekable", None)
            self.again = bool(seekable and seekable())
            if self.again:
                file: Any = value
                self._start = file.tell()
                self.length = max(0, file.seek(0, os.SEEK_END) - self._start)
                file.seek(self._start)
        elif isinstance(value, Iterable) and not isinstance(value, Mapping):
            # Other iterables may read from a source that is spent after the first time.
            self.again = isinstance(value, Sequence)
        else:
            raise TypeError(f"a value is bytes, a file or an iterable of bytes, not {type(value).__name__}")

    @property
    def is_spent(self) -> bool:
        """Can it not be sent any more?"""
        return self._used and not self.again

    def parts(self) -> Iterator[Union[bytes, memoryview]]:
        self._used = True
        if isinstance(self._value, memoryview):
            for place in range(0, len(self._value), _LARGEST_PART):
                yield self._value[place : place + _LARGEST_PART]
        elif hasattr(self._value, "read"):
            yield from self._blocks(self._value)
        else:
            for part in self._value:
                try:
                    view = memoryview(part).cast("B")
                except TypeError:
                    raise TypeError(f"a part of a value is bytes, not {type(part).__name__}") from None
                for place in range(0, len(view), _LARGEST_PART):
                    yield view[place : place + _LARGEST_PART]

    def _blocks(self, file: Any) -> Iterator[bytes]:
        if self.again:
            file.seek(self._start)
        left = self.length
        while left is None or left > 0:
            block = file.read(_BLOCK if left is None else min(_BLOCK, left))
            if not isinstance(block, bytes):
                raise TypeError(f"the file gave {type(block).__name__}, not bytes; open it with 'rb'")
            if not block:
                break
            left = None if left is None else left - len(block)
            yield block
        if left:
            raise ValueError(f"the file ended {left} bytes before its size; nothing is stored")


class _Unreadable(Exception):
    """The value to send could not be read."""

    def __init__(self, why: BaseException) -> None:
        super().__init__(why)
        self.why = why


def _exchange(
    connection: http.client.HTTPConnection,
    method: str,
    target: str,
    headers: Mapping[str, str],
    body: Optional[_Body],
    wait: Callable[[], float],
) -> http.client.HTTPResponse:
    """Sends a request and waits for the head of its reply."""
    sock = connection.sock
    connection.putrequest(method, target, skip_accept_encoding=True)
    for name, value in headers.items():
        # Other text would be sent in Latin-1, whose letters a gateway takes for parts of UTF-8.
        connection.putheader(name, value.encode("ascii"))
    chunked = body is not None and body.length is None
    if chunked:
        connection.putheader("Transfer-Encoding", "chunked")
    elif method in ("POST", "PUT"):
        connection.putheader("Content-Length", str(body.length if body else 0))
    connection.endheaders()
    if body is not None:
        try:
            for part in _readable(body.parts()):
                if len(part):
                    sock.settimeout(wait())
                    connection.send(b"%x\r\n%b\r\n" % (len(part), part) if chunked else part)
            if chunked:
                connection.send(b"0\r\n\r\n")
        except (BrokenPipeError, ConnectionResetError):
            # A gateway that does not want the body may have said why, before it closed the connection.
            pass
    sock.settimeout(wait())
    return connection.getresponse()


def _readable(parts: Iterator[Union[bytes, memoryview]]) -> Iterator[Union[bytes, memoryview]]:
    try:
        yield from parts
    except Exception as why:
        raise _Unreadable(why) from why


def _bytes(name: Name, what: str) -> bytes:
    if not isinstance(name, (str, bytes)):
        raise TypeError(f"a {what} is str or bytes, not {type(name).__name__}")
    found = name.encode("utf-8") if isinstance(name, str) else name
    if not found:
        raise ValueError(f"a {what} has 1 byte at least")
    return found


def _part(name: Name, what: str) -> str:
    """A name as it stands in a path. Dots are encoded where they might be taken for a segment."""
    found = _bytes(name, what)
    return "%2E" * len(found) if found in (b".", b"..") else urllib.parse.quote_from_bytes(found, safe="")


def _data(domain: Name) -> str:
    return "/mon/data/" + _part(domain, "domain")


def _key_path(domain: Name, key: Name) -> str:
    return f"{_data(domain)}/{_part(key, 'key')}"


def _rules(domain: Name) -> str:
    return "/mon/rules/" + _part(domain, "domain")


def _query(path: str, *flags: str, **parameters: object) -> str:
    parts = [*flags]
    for name, value in parameters.items():
        if value is not None:
            text: Any = value if isinstance(value, bytes) else str(value)
            parts.append(f"{name}={urllib.parse.quote(text, safe='')}")
    return f"{path}?{'&'.join(parts)}" if parts else path


def _times(since: Optional[Time], until: Optional[Time]) -> List[str]:
    """Parameters for a span of time, in whole seconds: the gateway's clocks have no others."""
    return [
        f"{name}={math.ceil(at.timestamp() if isinstance(at, datetime.datetime) else at)}"
        for name, at in (("since", since), ("until", until))
        if at is not None
    ]


def _json(line: bytes) -> Any:
    try:
        return json.loads(line)
    except ValueError as wrong:
        raise Fault("unexpected-reply", f"not JSON: {line[:200]!r}") from wrong


# ---------------------------------------------------------------------------------------------
# The client

_PUT_SECONDS = 10.0
_GET_SECONDS = 30.0
_MONITORING_SECONDS = 5.0
_FOLLOW_SECONDS = 15.0
"""Who follows a domain hears from the gateway every 5 s, though nothing comes."""
_SLOWEST = 1024 * 1024
"""Bytes of a long value that take a second."""
_PAUSE = 0.2
_BATCH_ITEMS = 500
_BATCH_BYTES = 1024 * 1024
_OK = (200, 201, 202, 206)
_REDIRECTS = (301, 302, 303, 307, 308)
_DISCOVERY_PAUSE = 60.0


class _Outcome:
    """What all attempts at a write may have done. Each attempt is a ``with`` block, whose error tells it as ``stored``."""

    def __init__(self) -> None:
        self.is_surely_nothing = True

    def __enter__(self) -> None:
        pass

    def __exit__(self, _: object, failed: object, __: object) -> None:
        if isinstance(failed, RingoError):
            is_sure = failed.stored is False or failed.code == "no-connection" or isinstance(failed, Refused)
            self.is_surely_nothing = self.is_surely_nothing and is_sure
            failed.stored = False if self.is_surely_nothing else None


class Ringo:
    """A client of the gateways of one cluster.

    Connections stay open and are shared: one object serves any number of threads. An iterator or
    reply that it gave is for one thread at a time. ``close``, or the end of a ``with`` block, closes
    the connections that no reply is read from.

    Calls wait up to ``timeout`` seconds: that of the call, else that of the client, else 10 for
    writes (and one more for each MiB of a value to put), 30 for reads and ``erase``, 5 for ``domains``, ``nodes``,
    ``health`` and the size of a table. Meanwhile they are made again after a lost connection, 408 and 503, a put always
    with the same idempotency key, through the next gateway if several are given. Streams wait so long for their next
    bytes. Deletions and writes to tables are made again only if they surely did nothing.

    Every call may raise a :class:`RingoError`, and ValueError or TypeError for arguments that make no request.
    """

    def __init__(
        self,
        host: str = "127.0.0.1:15000",
        *more_hosts: str,
        timeout: Optional[float] = None,
        token: Optional[str] = None,
        ca: Optional[str] = None,
    ) -> None:
        """
        :param host: a gateway, ``HOST``, ``HOST:PORT`` or ``https://HOST:PORT``; others may follow
        :param timeout: seconds for calls that say nothing else
        :param token: what the gateways know the caller by; otherwise that of the environment's RINGO_TOKEN, if any
        :param ca: the file with the certificate authority of encrypted gateways, their ``ca.crt``; otherwise what
            RINGO_CA names, or those of the system. With a file, gateways are encrypted unless they begin with ``http://``
        """
        secret = os.environ.get("RINGO_TOKEN", "").strip() if token is None else token
        self._authorization = {"Authorization": f"Bearer {secret}"} if secret else {}
        ca = ca or os.environ.get("RINGO_CA") or None
        hosts = [_host(each, "https" if ca else "http") for each in (host, *more_hosts)]
        encrypted = any(scheme == "https" for scheme, _, _ in hosts)
        self._connections = _Connections(hosts, ssl.create_default_context(cafile=ca) if encrypted else None)
        self._timeout = timeout
        self._next_discovery = 0.0

    def __enter__(self) -> Ringo:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the connections. May be called again."""
        self._connections.close()

    def copy(self) -> Ringo:
        """The same client with connections of its own."""
        other = copy.copy(self)
        other._connections = self._connections.copy()
        return other

    def interrupt(self) -> None:
        """Closes all connections, and so ends the calls and iterators of other threads that wait for a reply."""
        self._connections.interrupt()

    # Domains

    def create(
        self,
        domain: Name,
        *,
        nrepl: Optional[int] = None,
        keycache: bool = False,
        noindex: bool = False,
        timeout: Optional[float] = None,
    ) -> Created:
        """Creates a domain.

        :param nrepl: copies besides the first, 0 to 99; otherwise what the cluster is set to
        :raises DomainExists: it exists already. If a call before got no answer, that one may have created it.
        """
        flags = [flag for flag, is_set in (("keycache", keycache), ("noindex", noindex)) if is_set]
        deadline = self._deadline(timeout, _PUT_SECONDS)

        def attempt() -> Created:
            target = _query(_data(domain), "create", *flags, nrepl=nrepl, timeout=deadline.for_gateway())
            # An idle connection may be closed while the request is under way, and who created it would be unknown.
            owner = self._ask("POST", target, deadline, fresh=True)[0]
            return Created(owner[0], owner[1])

        return self._retry(deadline, attempt)

    def delete(self, domain: Name, *, timeout: Optional[float] = None) -> None:
        """Deletes a domain with all of its values, for good.

        :raises NotFound: there is no such domain
        :raises RingoError: with ``stored``, which is None if it may be deleted, now or later. Then look whether it
            exists: others may have created it anew, and another call would delete that.
        """
        self._write("DELETE", _data(domain), timeout, fresh=True)

    def rules(
        self,
        domain: Name,
        *,
        keep: Optional[str] = None,
        keep_size: Optional[str] = None,
        lock: Optional[str] = None,
        compliance: Optional[str] = None,
        hold: Optional[Name] = None,
        release: Optional[Name] = None,
        timeout: Optional[float] = None,
    ) -> Dict[str, Any]:
        """Changes how long a domain keeps its values and what may not be removed, and returns its rules.

        :param keep: how long values are kept, like ``90d``
        :param keep_size: how many bytes are kept, like ``500GB``
        :param lock: a date like ``2030-12-31``, before which nothing is removed; ``off`` ends this and the two above
        :param compliance: the same, but nobody can take an earlier date
        :param hold: a key that stays until it is given as ``release``
        """
        deadline = self._deadline(timeout, _PUT_SECONDS)
        changes: Dict[str, object] = {
            "keep": keep,
            "keep-size": keep_size,
            "lock": lock,
            "compliance": compliance,
            "hold": hold,
            "release": release,
        }
        method = "GET" if all(change is None for change in changes.values()) else "POST"

        def attempt() -> Dict[str, Any]:
            target = _query(_rules(domain), **changes, timeout=deadline.for_gateway())
            with self._open(method, target, deadline.wait) as reply:
                return dict(_json(reply.read()))

        return self._retry(deadline, attempt)

    def _write(
        self,
        method: str,
        path: str,
        timeout: Optional[float],
        headers: Mapping[str, str] = {},
        body: Optional[_Body] = None,
        fresh: bool = False,
    ) -> bytes:
        """The reply to a write that is made again only if it surely did nothing: others may have written since."""
        deadline = self._deadline(timeout, _PUT_SECONDS)
        outcome = _Outcome()

        def attempt() -> bytes:
            target = _query(path, timeout=deadline.for_gateway())
            with outcome, self._open(method, target, deadline.wait, headers, body, fresh) as reply:
                return reply.read()

        return self._retry(deadline, attempt, lambda: outcome.is_surely_nothing, is_shared=False)

    def domains(self, *, timeout: Optional[float] = None) -> Iterator[Domain]:
        """The domains and tables, in the order of their names' bytes, as the gateway knows them.

        :raises CutOff: after the last domain, if there may be more
        """
        seconds = self._seconds(timeout, _MONITORING_SECONDS)
        with self._stream("/mon/data", {}, _Deadline(seconds), seconds) as reply:
            for line in _lines(reply, "domains"):
                yield Domain(
                    urllib.parse.unquote_to_bytes(line["path"]),
                    line["id"],
                    line.get("nrepl"),
                    line["keycache"],
                    line["noindex"],
                    line["chunks"],
                    line.get("table", False),
                )

    # Put

    def put(
        self,
        domain: Name,
        key: Name,
        value: Value,
        *,
        timeout: Optional[float] = None,
        idempotency_key: Optional[str] = None,
    ) -> Stored:
        """Adds a value under a key. When it returns, the value is on a majority of the copies at least.

        :param value: bytes, a file opened for bytes (from where it stands to its end) or an iterable of
            parts; files and parts are sent as they are read. A pipe, or parts that are not in a sequence
            such as a list, are not sent again after a failure: see ``idempotency_key`` of the error.
        :param idempotency_key: 1 to 128 ASCII characters; puts with the same one are one put, for 10 minutes.
            By default a new one.
        :raises RingoError: with ``stored`` and ``idempotency_key``
        """
        body = _Body(value)
        more = 50.0 if body.length is None else body.length / _SLOWEST
        deadline = self._deadline(timeout, _PUT_SECONDS + more)
        once = uuid.uuid4().hex if idempotency_key is None else idempotency_key
        path = _key_path(domain, key)
        outcome = _Outcome()

        def attempt() -> Stored:
            with outcome:
                target = _query(path, timeout=deadline.for_gateway())
                node, chunk, entry = self._ask("POST", target, deadline, {"Idempotency-Key": once}, body)
                return Stored(node, chunk, entry)

        is_short = body.length is not None and body.length <= _LARGEST_PART
        try:
            return self._retry(deadline, attempt, lambda: not body.is_spent, is_short)
        except RingoError as failed:
            failed.idempotency_key = once
            raise

    def put_many(
        self,
        domain: Name,
        items: Iterable[Tuple[Name, bytes]],
        *,
        result: Optional[Callable[[int, Union[Stored, RingoError]], object]] = None,
        timeout: Optional[float] = None,
        idempotency_key: Optional[str] = None,
    ) -> int:
        """Puts many values, in batches of up to 500 items and about 1 MiB, and tells how many were stored.

        Each batch has ``timeout`` seconds, and one more for each MiB. Items are read as they are sent, and no
        more than a batch of them is in memory.

        :param items: pairs of key and value
        :param result: is called for each item, in their order, with its number from 0 and what became of it.
            Without it the first item that failed raises its error, with ``item``; those before it are
            stored, and others of its batch may be.
        :param idempotency_key: up to 100 ASCII characters; the same items with the same one are stored once, for 10 minutes
        """
        once = uuid.uuid4().hex if idempotency_key is None else idempotency_key
        seconds = self._seconds(timeout, _PUT_SECONDS)
        first = stored = 0
        for batch in _batches(items):
            while batch:
                try:
                    answers = self._put_batch(_data(domain), batch, f"{once}-{first}", seconds)
                except RingoError as failed:
                    failed.idempotency_key = once
                    failed.item = first
                    raise
                for item, answer in enumerate(answers, first):
                    if isinstance(answer, RingoError):
                        answer.item = item
                        if result is None:
                            answer.idempotency_key = once
                            raise answer
                    else:
                        stored += 1
                    if result is not None:
                        result(item, answer)
                first += len(answers)
                batch = batch[len(answers) :]
        return stored

    def _put_batch(
        self, path: str, batch: List[bytes], once: str, seconds: float
    ) -> List[Union[Stored, RingoError]]:
        """The answers for a batch, or for its beginning up to an item that the gateway cannot read."""
        body = _Body(b"".join(batch))
        deadline = _Deadline(seconds + (body.length or 0) / _SLOWEST)
        answers: List[Union[Stored, RingoError]] = []
        outcome = _Outcome()

        def attempt() -> None:
            headers = {"Idempotency-Key": once, "Content-Type": "application/octet-stream"}
            target = _query(path, "batch", timeout=deadline.for_gateway())
            with outcome:
                with self._open("POST", target, deadline.wait, headers, body) as reply:
                    answers[:] = _batch_answers(reply, once, len(batch))
                for answer in answers:
                    if isinstance(answer, Unavailable):
                        raise answer

        try:
            self._retry(deadline, attempt)
        except Unavailable:
            if not answers:
                raise
        last = answers[-1]
        if isinstance(last, RingoError) and last.code in ("body-cut-off", "body-too-slow") and not outcome.is_surely_nothing:
            # Another attempt may have got further, so a new batch could store the rest twice.
            for item in range(len(answers), len(batch)):
                unknown = _error(last.code, last.message)
                unknown.idempotency_key = f"{once}/{item}"
                answers.append(unknown)
        for answer in answers:
            if isinstance(answer, RingoError) and not outcome.is_surely_nothing:
                # Another attempt may have stored what this one could not.
                answer.stored = None
        return answers

    # Get

    @overload
    def get(
        self, domain: Name, key: Name, *, any_copy: bool = ..., since: Optional[Time] = ...,
        until: Optional[Time] = ..., timeout: Optional[float] = ...
    ) -> List[bytes]: ...

    @overload
    def get(
        self, domain: Name, key: Name, *, single: Literal[True], any_copy: bool = ..., since: Optional[Time] = ...,
        until: Optional[Time] = ..., timeout: Optional[float] = ...
    ) -> bytes: ...

    @overload
    def get(
        self, domain: Name, key: Name, *, stream: Literal[True], any_copy: bool = ..., since: Optional[Time] = ...,
        until: Optional[Time] = ..., timeout: Optional[float] = ...
    ) -> Iterator[bytes]: ...

    @overload
    def get(
        self,
        domain: Name,
        key: Name,
        *,
        callback: Callable[[bytes], object],
        any_copy: bool = ...,
        since: Optional[Time] = ...,
        until: Optional[Time] = ...,
        timeout: Optional[float] = ...,
    ) -> int: ...

    def get(
        self,
        domain: Name,
        key: Name,
        *,
        single: bool = False,
        stream: bool = False,
        callback: Optional[Callable[[bytes], object]] = None,
        any_copy: bool = False,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        timeout: Optional[float] = None,
    ) -> Union[List[bytes], bytes, Iterator[bytes], int]:
        """The values of a key, in the order of their acknowledgement.

        By default a list, empty for a key without values. ``single``: the first value alone.
        ``stream``: an iterator, which has one value at a time in memory. ``callback``: is called with each
        value, and their number is returned. Iterator and callback may have got values before an error is raised.

        :param any_copy: asks the nearest copy alone: quicker, may miss the newest values
        :param since: only values that were put at this time or later
        :param until: only values that were put before this time
        :raises NotFound: the domain does not exist, or with ``single`` the key
        :raises CutOff: the reply broke off, or says that the rest cannot be had
        """
        if single + stream + (callback is not None) > 1:
            raise ValueError("single, stream and callback exclude each other")
        seconds = self._seconds(timeout, _GET_SECONDS)
        path = _key_path(domain, key)
        read = "any" if any_copy else None
        times = _times(since, until)
        if single:
            return self._single(path, read, None, _Deadline(seconds), *times)
        if stream:
            return self._values(path, read, seconds, *times)
        if callback is not None:
            count = 0
            for value in self._values(path, read, seconds, *times):
                callback(value)
                count += 1
            return count
        deadline = _Deadline(seconds)

        def attempt() -> List[bytes]:
            target = _query(path, *times, read=read, timeout=deadline.for_gateway())
            with self._open("GET", target, deadline.wait) as reply:
                return list(_values(reply))

        return self._retry(deadline, attempt)

    def _values(self, path: str, read: Optional[str], seconds: float, *times: str) -> Iterator[bytes]:
        with self._stream(path, {"read": read}, _Deadline(seconds), seconds, *times, is_get=True) as reply:
            yield from _values(reply)

    def _single(
        self, path: str, read: Optional[str], span: Optional[str], deadline: _Deadline, *times: str
    ) -> bytes:
        headers = {"Range": span} if span else {}

        def attempt() -> bytes:
            target = _query(path, "single", *times, read=read, timeout=deadline.for_gateway())
            with self._open("GET", target, deadline.wait, headers) as reply:
                if span and reply.status != 206:
                    raise Fault("unexpected-reply", "the gateway sent the whole value, not a part", reply.status)
                return reply.read()

        return self._retry(deadline, attempt)

    def get_range(
        self, domain: Name, key: Name, start: int, length: Optional[int] = None, *, timeout: Optional[float] = None
    ) -> bytes:
        """A part of the first value of a key: up to ``length`` bytes from byte ``start`` on, or all of them.

        :raises Refused: with the code ``range-not-satisfiable`` if the value has no byte ``start``
        :raises NotFound: there is no such domain or key
        """
        if start < 0 or (length is not None and length < 1):
            raise ValueError(f"start {start}, length {length}: a range begins at 0 or later and has 1 byte at least")
        span = f"bytes={start}-" + ("" if length is None else str(start + length - 1))
        return self._single(_key_path(domain, key), None, span, self._deadline(timeout, _GET_SECONDS))

    def get_to_file(
        self,
        domain: Name,
        key: Name,
        target: Union[str, os.PathLike[str], BinaryIO],
        *,
        timeout: Optional[float] = None,
    ) -> int:
        """Writes the first value of a key to a file, and tells its size in bytes.

        It is written as it comes; a lost connection goes on where it was. A path has the whole value
        or is left as it was: until then there is a file with ``.part`` behind its name.

        :param target: a path, or a file opened for writing bytes
        :param timeout: seconds to wait without any progress
        :raises NotFound: there is no such domain or key
        """
        path = _key_path(domain, key)
        seconds = self._seconds(timeout, _GET_SECONDS)
        if not isinstance(target, (str, os.PathLike)):
            return self._save(path, target, seconds)
        part = os.fspath(target) + ".part"
        try:
            with open(part, "wb") as file:
                size = self._save(path, file, seconds)
            os.replace(part, target)
        except BaseException:
            if os.path.exists(part):
                os.remove(part)
            raise
        return size

    def _save(self, path: str, file: BinaryIO, seconds: float) -> int:
        done = 0
        tag: Optional[str] = None
        while True:
            headers = {"Range": f"bytes={done}-", "If-Range": tag} if done and tag else {}
            before = done
            try:
                with self._stream(path, {}, _Deadline(seconds), seconds, "single", headers=headers) as reply:
                    if done and reply.status != 206:
                        raise Fault("value-changed", "the rest of the value is another one", reply.status)
                    tag = reply.headers.get("ETag")
                    while True:
                        block = reply.read(_BLOCK)
                        if not block:
                            return done
                        file.write(block)
                        done += len(block)
            except Unavailable:
                if done == before or not tag:
                    raise

    def erase(self, domain: Name, key: Name, *, timeout: Optional[float] = None) -> Dict[str, Any]:
        """Erases all values of a key from the files of all nodes. Nothing brings them back.

        :return: ``values`` is how many there were; ``done``, ``working`` and ``away`` name the nodes that have erased
            them, that are at it, and that do it when they are back
        :raises NotFound: the domain does not exist
        """
        deadline = self._deadline(timeout, _GET_SECONDS)

        def attempt() -> Dict[str, Any]:
            target = _query(_key_path(domain, key), timeout=deadline.for_gateway())
            with self._open("DELETE", target, deadline.wait) as reply:
                return dict(_json(reply.read()))

        return self._retry(deadline, attempt)

    # Whole domains

    def keys(
        self,
        domain: Name,
        prefix: Union[str, bytes] = b"",
        *,
        after: Optional[Name] = None,
        limit: Optional[int] = None,
        timeout: Optional[float] = None,
    ) -> Iterator[bytes]:
        """The keys of a domain in the order of their bytes, each once. A lost connection goes on where it was.

        :param prefix: the bytes with which they begin
        :param after: the key behind which they begin
        :param limit: keys at most
        :raises NotFound: there is no such domain
        """
        return self._keys(_data(domain), prefix, after, limit, timeout)

    def _keys(
        self,
        path: str,
        prefix: Union[str, bytes],
        after: Optional[Name],
        limit: Optional[int],
        timeout: Optional[float],
    ) -> Iterator[bytes]:
        begin = urllib.parse.quote(prefix, safe="")
        last = None if after is None else _part(after, "key")
        seconds = self._seconds(timeout, _GET_SECONDS)
        left, failing = limit, _Deadline(seconds)
        while left is None or left > 0:
            flags = ["keys", f"prefix={begin}"] + ([] if last is None else [f"after={last}"])
            try:
                with self._stream(path, {"limit": left}, _Deadline(seconds), seconds, *flags) as reply:
                    for line in _lines(reply, "keys"):
                        last, failing = line["path"], _Deadline(seconds)
                        left = None if left is None else left - 1
                        yield urllib.parse.unquote_to_bytes(line["path"])
                return
            except Unavailable:
                if failing.left() < _PAUSE:
                    raise
            time.sleep(_PAUSE)

    def entries(
        self,
        domain: Name,
        *,
        start: Optional[str] = None,
        limit: Optional[int] = None,
        since: Optional[Time] = None,
        until: Optional[Time] = None,
        follow: bool = False,
        timeout: Optional[float] = None,
    ) -> Iterator[StreamedEntry]:
        """The entries of a domain, in the order of their acknowledgement. A lost connection goes on where it was.

        :param start: the cursor to begin at, the ``next`` of an entry or of an error; otherwise the first entry
        :param limit: entries at most
        :param since: only those that were put at this time or later
        :param until: only those that were put before this time
        :param follow: goes on as new entries arrive, until the iterator is closed
        :raises NotFound: there is no such domain
        :raises Unavailable: it broke off, and could not go on for ``timeout`` seconds; with ``next``
        """
        flags = ["follow"] if follow else []
        flags += _times(since, until)
        accept = "application/x-ndjson"
        for line in self._resumed(_data(domain), _entry_lines, start, limit, flags, accept, timeout):
            value = base64.b64decode(line["value"], validate=True)
            if len(value) != line["size"]:
                raise Fault("unexpected-reply", f"a value of {len(value)} bytes, not {line['size']}")
            key = urllib.parse.unquote_to_bytes(line["path"])
            yield StreamedEntry(key, value, line["id"], line["time"], line["next"])

    def open_entries(
        self, domain: Name, *, start: Optional[str] = None, follow: bool = False, timeout: Optional[float] = None
    ) -> Reply:
        """The entries of a domain as a stream of bytes in the format on disk, for :func:`ringo_reader`. Close it.

        :raises NotFound: there is no such domain
        """
        seconds = self._seconds(timeout, _GET_SECONDS)
        flags = ["follow"] if follow else []
        stall = max(seconds, _FOLLOW_SECONDS) if follow else seconds
        headers = {"Accept": "application/octet-stream"}
        return self._stream(_data(domain), {"from": start}, _Deadline(seconds), stall, *flags, headers=headers)

    def _resumed(
        self,
        path: str,
        read: Callable[[Reply], Iterator[Dict[str, Any]]],
        start: Optional[str],
        limit: Optional[int],
        flags: List[str],
        accept: str,
        timeout: Optional[float],
    ) -> Iterator[Dict[str, Any]]:
        """The items of a list or watch, which goes on where it was after a lost connection."""
        seconds = self._seconds(timeout, _GET_SECONDS)
        stall = max(seconds, _FOLLOW_SECONDS) if {"follow", "watch"} & {*flags} else seconds
        cursor, left = start, limit
        headers = {"Accept": accept}
        failing: Optional[_Deadline] = None
        while left is None or left > 0:
            try:
                parameters: Dict[str, object] = {"from": cursor, "limit": left}
                with self._stream(path, parameters, _Deadline(seconds), stall, *flags, headers=headers) as reply:
                    for line in read(reply):
                        cursor, failing = line.get("next", cursor), None
                        if "path" in line or "event" in line:
                            left = None if left is None else left - 1
                            yield line
                return
            except Damaged as failed:
                failed.next = failed.next or cursor
                raise
            except Unavailable as failed:
                failed.next = cursor
                failing = failing or _Deadline(seconds)
                if failing.left() < _PAUSE:
                    raise
            time.sleep(_PAUSE)

    # Tables

    def table(self, name: Name) -> Table:
        """A table, which need not exist yet; nothing is sent."""
        return Table(self, name)

    # The cluster

    def nodes(self, *, detail: bool = False, timeout: Optional[float] = None) -> List[Dict[str, Any]]:
        """The nodes in the order of the ring, with the members that ``docs/http-api.md`` tells of.

        :param detail: those that join and leave too, and more of each
        """
        flags = ["detail"] if detail else []
        found: List[Dict[str, Any]] = self._monitor("/mon/ring/nodes", flags, timeout)
        return found

    def health(self, *, timeout: Optional[float] = None) -> Dict[str, Any]:
        """How the cluster is: ``state``, a ``sentence``, and figures."""
        found: Dict[str, Any] = self._monitor("/mon/ring/health", [], timeout)
        return found

    def _monitor(self, path: str, flags: List[str], timeout: Optional[float]) -> Any:
        deadline = self._deadline(timeout, _MONITORING_SECONDS)

        def attempt() -> Any:
            with self._open("GET", _query(path, *flags, timeout=deadline.for_gateway()), deadline.wait) as reply:
                return _json(reply.read())

        return self._retry(deadline, attempt)

    # Requests

    def _seconds(self, timeout: Optional[float], default: float) -> float:
        return timeout if timeout is not None else self._timeout if self._timeout is not None else default

    def _deadline(self, timeout: Optional[float], default: float) -> _Deadline:
        return _Deadline(self._seconds(timeout, default))

    def _retry(
        self,
        deadline: _Deadline,
        attempt: Callable[[], T],
        can_retry: Callable[[], bool] = lambda: True,
        is_shared: bool = True,
    ) -> T:
        """Makes attempts until one succeeds, fails for good, or the time is up."""
        pause = 0.05
        while True:
            deadline.begin_attempt(is_shared and self._connections.has_others)
            host = self._connections.current
            try:
                done = attempt()
                self._discover()
                return done
            except Unavailable as failed:
                if failed.code != "redirected":
                    # The next call has to go on elsewhere, too, if this call cannot be repeated.
                    self._connections.leave(host)
                wait = max(failed.retry_after, pause * random.uniform(0.5, 1.0))
                if wait + pause >= deadline.left() or not can_retry():
                    raise
            time.sleep(wait)
            pause = min(1.0, pause * 2)

    def _redirected(self, location: str) -> RingoError:
        is_known = self._connections.follow(location)
        hint = "give the client that address, if it is one of your cluster"
        failed = (Unavailable if is_known else Refused)("redirected", f"requests are sent on to {location}; {hint}")
        failed.stored = False
        return failed

    def _discover(self) -> None:
        """Learns the other nodes, in a thread of its own as a node may be slow to answer."""
        if time.monotonic() >= self._next_discovery:
            self._next_discovery = time.monotonic() + _DISCOVERY_PAUSE
            threading.Thread(target=self._learn_nodes, daemon=True).start()

    def _learn_nodes(self) -> None:
        deadline = _Deadline(_MONITORING_SECONDS)
        host = self._connections.current
        try:
            target = _query("/mon/ring/nodes", timeout=deadline.for_gateway())
            with self._open("GET", target, deadline.wait, fresh=True) as reply:
                self._connections.learn(host, _json(reply.read()))
        except (RingoError, ValueError):
            # The nodes that are known still serve. The next attempt is made in a minute.
            pass

    def _stream(
        self,
        path: str,
        parameters: Mapping[str, object],
        deadline: _Deadline,
        stall: float,
        *flags: str,
        headers: Optional[Mapping[str, str]] = None,
        is_get: bool = False,
    ) -> Reply:
        """Opens a reply, whose bytes may then come with pauses of up to ``stall`` seconds."""

        def attempt() -> Reply:
            target = _query(path, *flags, **parameters, timeout=deadline.for_gateway())
            reply = self._open("GET", target, deadline.wait, headers or {})
            if is_get:
                reply.wait_for_first()
            reply.wait_up_to(stall)
            return reply

        return self._retry(deadline, attempt)

    def _ask(
        self,
        method: str,
        target: str,
        deadline: _Deadline,
        headers: Optional[Mapping[str, str]] = None,
        body: Optional[_Body] = None,
        fresh: bool = False,
    ) -> List[Any]:
        """The rest of ``["ok", ...]``."""
        with self._open(method, target, deadline.wait, headers or {}, body, fresh) as reply:
            said = reply.read()
        answer = _json(said)
        if not isinstance(answer, list) or not answer or answer[0] != "ok":
            raise _failure(reply.status, reply.headers, said)
        return answer[1:]

    def _open(
        self,
        method: str,
        target: str,
        wait: Callable[[], float],
        headers: Mapping[str, str] = {},
        body: Optional[_Body] = None,
        fresh: bool = False,
    ) -> Reply:
        """Sends a request and returns its reply, or raises what its status says."""
        connection = self._connections.take(fresh, wait())
        sock = connection.sock
        try:
            response = _exchange(connection, method, target, {**self._authorization, **headers}, body, wait)
        except _Unreadable as failed:
            connection.close()
            raise failed.why from None
        except socket.timeout:
            connection.close()
            raise TimedOut("timeout", "no answer came in time; allow more with timeout, or look at health()") from None
        except (OSError, http.client.HTTPException) as broken:
            connection.close()
            raise ConnectionLost("connection-lost", f"the connection was lost: {broken!r}") from broken
        except BaseException:
            connection.close()
            raise
        reply = Reply(self._connections, connection, sock, response, wait)
        if reply.status in _REDIRECTS:
            reply.close()
            raise self._redirected(reply.headers.get("Location") or "another address")
        if reply.status not in _OK:
            with reply:
                said = reply.read(_BLOCK)
            raise _failure(reply.status, reply.headers, said)
        if reply.headers.get("Ringo-Result") == "no-such-domain" and method == "GET":
            reply.close()
            raise NotFound("no-such-domain", "Domain doesn't exist", reply.status)
        return reply


class Table:
    """A map whose values change, made by :meth:`Ringo.table`. Every operation on a key seems to happen at one moment.

    Keys have 1 to 4,096 bytes, values as many as ``docs/tables.md`` says. A write is made again only if it
    surely was not done. If it fails in the end, ``stored`` of the error is False if it is not done and will not be,
    and None if it may be, now or later: then read the key before it is written again.
    """

    def __init__(self, ringo: Ringo, name: Name) -> None:
        self._ringo = ringo
        self._path = "/mon/table/" + _part(name, "table")

    def create(
        self,
        *,
        partitions: Optional[int] = None,
        nrepl: Optional[int] = None,
        everywhere: bool = False,
        timeout: Optional[float] = None,
    ) -> None:
        """Creates the table.

        :param partitions: 1 to 1,024; otherwise what the cluster is set to
        :param nrepl: copies besides the first, 0 to 99; otherwise what the cluster is set to
        :param everywhere: has a copy on every node, also on those that join later
        :raises DomainExists: it exists already. If a call before got no answer, that one may have created it.
        """
        deadline = self._ringo._deadline(timeout, _PUT_SECONDS)
        wanted = {"partitions": partitions, "nrepl": nrepl, "replicas": "all" if everywhere else None}

        def attempt() -> None:
            target = _query(self._path, "create", **wanted, timeout=deadline.for_gateway())
            with self._ringo._open("POST", target, deadline.wait, fresh=True) as reply:
                reply.read()

        self._ringo._retry(deadline, attempt)

    def get(self, key: Name, *, any_copy: bool = False, timeout: Optional[float] = None) -> Optional[bytes]:
        """The value of a key, None if it has none. See :meth:`fetch`."""
        found = self.fetch(key, any_copy=any_copy, timeout=timeout)
        return None if found is None else found.value

    def fetch(self, key: Name, *, any_copy: bool = False, timeout: Optional[float] = None) -> Optional[Versioned]:
        """The value of a key with its version, None if it has none.

        :param any_copy: asks the nearest copy alone: quicker, may be behind
        :raises NotFound: there is no such table
        """
        deadline = self._ringo._deadline(timeout, _GET_SECONDS)

        def attempt() -> Versioned:
            read = "any" if any_copy else None
            target = _query(self._key(key), read=read, timeout=deadline.for_gateway())
            with self._ringo._open("GET", target, deadline.wait) as reply:
                return Versioned(reply.read(), int(reply.headers["ETag"].strip('"')))

        try:
            return self._ringo._retry(deadline, attempt)
        except NotFound as missing:
            if missing.code != "no-such-key":
                raise
            return None

    def put(self, key: Name, value: bytes, *, version: Optional[int] = None, timeout: Optional[float] = None) -> int:
        """Sets a key to a value, and tells its new version.

        :param version: that the key has to have, 0 if it is to have no value; otherwise it may have any
        :raises Conflict: the key has another version; nothing is changed
        """
        return self._write("PUT", key, version, _Body(value), timeout)

    def delete(self, key: Name, *, version: Optional[int] = None, timeout: Optional[float] = None) -> int:
        """Takes the value of a key away, if it has one, and tells the version above which its next one is.

        :param version: that the key has to have; otherwise it may have any
        :raises Conflict: the key has another version; nothing is changed
        """
        if version == 0:
            raise ValueError("a key with version 0 has no value to delete")
        return self._write("DELETE", key, version, None, timeout)

    def drop(self, *, timeout: Optional[float] = None) -> None:
        """Deletes the table with all of its keys, for good.

        :raises NotFound: there is no such table
        :raises RingoError: as for :meth:`Ringo.delete`
        """
        self._ringo._write("DELETE", self._path, timeout, fresh=True)

    def items(self, *, timeout: Optional[float] = None) -> Iterator[TableItem]:
        """All keys that have a value, with it, in no order: of each partition what it has at one moment.

        :raises CutOff: after the last one that came, if there may be more: begin again
        """
        for line in self._lines("entries", timeout):
            value = base64.b64decode(line["value"], validate=True)
            yield TableItem(urllib.parse.unquote_to_bytes(line["path"]), value, line["version"])

    def keys(
        self,
        prefix: Union[str, bytes] = b"",
        *,
        after: Optional[Name] = None,
        limit: Optional[int] = None,
        timeout: Optional[float] = None,
    ) -> Iterator[bytes]:
        """The keys with a value, as those of :meth:`Ringo.keys`."""
        return self._ringo._keys(self._path, prefix, after, limit, timeout)

    def watch(
        self, key: Optional[Name] = None, *, start: Optional[str] = None, timeout: Optional[float] = None
    ) -> Iterator[Change]:
        """The changes of the table, or of one key, until the iterator is closed. A lost connection goes on where it was.

        :param start: ``"start"`` begins with what is there, the ``next`` of a change behind it; otherwise it begins now
        :raises NotFound: there is no such table
        :raises Unavailable: it broke off, and could not go on for ``timeout`` seconds; with ``next``
        """
        path = self._path if key is None else self._key(key)
        for event in self._ringo._resumed(path, _events, start, None, ["watch"], "text/event-stream", timeout):
            part = (event["partition"], event["partitions"]) if "partition" in event else None
            changed = urllib.parse.unquote_to_bytes(event["path"]) if "path" in event else None
            value = base64.b64decode(event["value"], validate=True) if "value" in event else None
            yield Change(event["event"], changed, value, event.get("version", 0), event["next"], part)

    def size(self, *, timeout: Optional[float] = None) -> int:
        """How many keys have a value."""
        return int(self._ringo._monitor(self._path, ["size"], timeout)["size"])

    def _lines(self, what: str, timeout: Optional[float], *flags: str) -> Iterator[Dict[str, Any]]:
        seconds = self._ringo._seconds(timeout, _GET_SECONDS)
        with self._ringo._stream(self._path, {}, _Deadline(seconds), seconds, *flags) as reply:
            yield from _lines(reply, what)

    def _key(self, key: Name) -> str:
        return f"{self._path}/{_part(key, 'key')}"

    def _write(
        self, method: str, key: Name, version: Optional[int], body: Optional[_Body], timeout: Optional[float]
    ) -> int:
        headers: Dict[str, str] = {}
        if version is not None:
            headers = {"If-Match": f'"{version}"'} if version else {"If-None-Match": "*"}
        return int(_json(self._ringo._write(method, self._key(key), timeout, headers, body))["version"])


# ---------------------------------------------------------------------------------------------
# What streams hold


def _values(reply: Reply) -> Iterator[bytes]:
    """``<length> ok <bytes>`` for each value."""
    while True:
        length = reply.until(b" ", 20)
        if length is None:
            return
        what = reply.until(b" ", 20)
        if what == b"timeout":
            raise CutOff("timeout", "the rest of the values did not come in time", reply.status)
        if what == b"error":
            raise CutOff("error", "the rest of the values cannot be had", reply.status)
        if what != b"ok" or not length.isdigit() or int(length) > _LONGEST_VALUE:
            reply.close()
            raise Fault("unexpected-reply", f"no value: {length!r} {what!r}", reply.status)
        yield reply.exactly(int(length))


def _lines(reply: Reply, what: str) -> Iterator[Dict[str, Any]]:
    """The lines before the last one, which says how many they are, or why there are no more."""
    count = 0
    while True:
        text = reply.until(b"\n", _LONGEST_LINE)
        if text is None:
            raise CutOff("cut-off", "the reply has no last line", reply.status)
        line = _json(text)
        if "end" not in line:
            count += "path" in line
            yield line
            continue
        if line["end"] is not True:
            failed = _error(str(line.get("code", "error")), str(line.get("message", "")))
            failed.next = line.get("next")
            raise failed
        if line.get(what) != count:
            raise CutOff("cut-off", f"{count} {what} came of {line.get(what)}", reply.status)
        reply.read()
        return


def _entry_lines(reply: Reply) -> Iterator[Dict[str, Any]]:
    return _lines(reply, "entries")


def _events(reply: Reply) -> Iterator[Dict[str, Any]]:
    """The events of a watch: their data, with their type as ``event`` and their id as ``next``. Signs of life are empty."""
    while True:
        text = reply.until(b"\n\n", _LONGEST_LINE)
        if text is None:
            raise CutOff("cut-off", "the watch was cut off", reply.status)
        fields = dict(line.partition(b": ")[::2] for line in text.split(b"\n"))
        if b"event" not in fields:
            yield {}
            continue
        event = fields[b"event"].decode("ascii")
        data = _json(fields[b"data"])
        if event == "failed":
            raise _error(data["code"], data["message"])
        yield {**data, "event": event, "next": fields[b"id"].decode("ascii")}


def _batches(items: Iterable[Tuple[Name, bytes]]) -> Iterator[List[bytes]]:
    batch: List[bytes] = []
    size = 0
    for pair in items:
        try:
            key, value = pair
        except (TypeError, ValueError):
            raise TypeError(f"put_many takes pairs of key and value, such as dict.items(), not {pair!r:.80}") from None
        name = _bytes(key, "key")
        if not isinstance(value, (bytes, bytearray, memoryview)):
            raise TypeError(f"a value of put_many is bytes, not {type(value).__name__}")
        item = b"%b%b%b" % (struct.pack("<II", len(name), len(value)), name, value)
        if batch and (len(batch) == _BATCH_ITEMS or size + len(item) > _BATCH_BYTES):
            yield batch
            batch, size = [], 0
        batch.append(item)
        size += len(item)
    if batch:
        yield batch


def _batch_answers(reply: Reply, once: str, count: int) -> List[Union[Stored, RingoError]]:
    """The answers for a batch's items; fewer than there are items if the last one could not be read."""
    answers: List[Union[Stored, RingoError]] = []
    while True:
        text = reply.until(b"\n", _LONGEST_LINE)
        if text is None:
            raise CutOff("cut-off", "the answers have no last line", reply.status)
        line = _json(text)
        if isinstance(line, dict):
            break
        if line[0] == "ok":
            answers.append(Stored(line[1], line[2], line[3]))
        else:
            failed = _error(line[1], line[2])
            failed.stored = None if isinstance(failed, (Unavailable, Fault)) else False
            failed.idempotency_key = f"{once}/{len(answers)}"
            answers.append(failed)
    reply.read()
    stopped_at_item = line.get("end") is False and answers and isinstance(answers[-1], RingoError)
    if not stopped_at_item and line.get("end") is False:
        raise _error(str(line.get("code", "error")), str(line.get("message", "the batch was not read to its end")))
    if not stopped_at_item and (len(answers) != count or line.get("items") != count):
        raise CutOff("cut-off", f"{len(answers)} answers came for {count} items", reply.status)
    return answers


# ---------------------------------------------------------------------------------------------
# Data files

_MAGIC = struct.pack("<I", 0x47DA66B5)
_END = struct.pack("<I", 0xACC50F5D)
_HEAD = struct.Struct("<9I")
_EXTERNAL, _SKIP, _TRAILER, _DELETION, _FIRST = 1, 2, 32, 64, 128
_VALUE_FILE = re.compile(rb"value-[0-9A-F]{1,16}-([0-9A-F]{1,8})")
_POSITION = b"ringo-position"
_CHUNKS_TRIED = 100_000


class _Head(NamedTuple):
    """The head of a frame: what of it is intact and how long the rest is."""

    time: int
    random: int
    flags: int
    key_crc: int
    key_length: int
    value_crc: int
    value_length: int

    @staticmethod
    def of(raw: bytes) -> Optional[_Head]:
        """None if the bytes are no intact head."""
        if len(raw) < _HEAD.size or raw[:4] != _MAGIC:
            return None
        _, crc, *fields = _HEAD.unpack_from(raw)
        return _Head(*fields) if zlib.crc32(raw[8 : _HEAD.size]) == crc else None

    @property
    def rest(self) -> int:
        """Bytes of the frame behind the head."""
        return self.key_length + self.value_length + len(_END)

    @property
    def id(self) -> str:
        return f"{self.time << 32 | self.random:X}"

    def split(self, rest: bytes) -> Tuple[bytes, bytes]:
        return rest[: self.key_length], rest[self.key_length : -len(_END)]

    def fault(self, rest: bytes) -> Optional[str]:
        """What is wrong with the bytes behind the head; None if they are intact."""
        key, value = self.split(rest)
        if rest[-len(_END) :] != _END:
            return "no end magic"
        if zlib.crc32(key) != self.key_crc:
            return "wrong CRC of the key"
        return "wrong CRC of the value" if zlib.crc32(value) != self.value_crc else None


class _DataFile:
    """The frames of a data file, which may be written meanwhile, and the values beside it."""

    def __init__(self, path: str, report: Callable[[str], object]) -> None:
        self._path = path
        self._report = report
        self._file = open(path, "rb", buffering=_BLOCK)

    def close(self) -> None:
        self._file.close()

    def _read(self, place: int, size: int) -> bytes:
        if self._file.tell() != place:
            self._file.seek(place)
        return self._file.read(size)

    def _head(self, place: int) -> Optional[_Head]:
        return _Head.of(self._read(place, _HEAD.size))

    def _size(self) -> int:
        return os.fstat(self._file.fileno()).st_size

    def entries(self) -> Iterator[Entry]:
        """What users put. It ends before a last frame that is not wholly there yet."""
        place = 0
        size = self._size()
        while True:
            raw = self._read(place, _HEAD.size)
            if len(raw) < _HEAD.size:
                return
            head = _Head.of(raw)
            if head is None:
                place = self._behind_damage(place)
                continue
            end = place + _HEAD.size + head.rest
            if end > size:
                size = self._size()
                if end > size:
                    return
            if head.flags & _SKIP:
                place = end
                continue
            rest = self._read(place + _HEAD.size, head.rest)
            wrong = head.fault(rest)
            if wrong:
                self._tell(place, wrong)
            else:
                key, value = head.split(rest)
                whole = self._external(place, value) if head.flags & _EXTERNAL else value
                if whole is not None:
                    yield Entry(key, whole, head.id, head.time)
            place = end

    def _tell(self, place: int, what: str) -> None:
        self._report(f"{self._path}, byte {place}: {what}")

    def _external(self, place: int, value: bytes) -> Optional[bytes]:
        """A value that is in a file of its own; None, and told, if it is damaged or missing."""
        name = _VALUE_FILE.fullmatch(value, 16)
        if not name:
            self._tell(place, "no digest and name of a file")
            return None
        path = os.path.join(os.path.dirname(self._path), name.group(0).decode("ascii"))
        try:
            with open(path, "rb") as file:
                whole = file.read()
        except OSError as failed:
            self._tell(place, f"the value's file cannot be read: {failed}")
            return None
        digest = hashlib.md5(whole, usedforsecurity=False).digest()
        if digest != value[:16] or zlib.crc32(whole) != int(name.group(1), 16):
            self._tell(place, f"wrong MD5 or CRC of {path}")
            return None
        return whole

    def _behind_damage(self, place: int) -> int:
        """Where to go on behind bytes that are no intact head; the end of the file if nowhere.

        The bytes may have been the head of a frame whose value holds frames itself, and those were put by
        nobody here. Such a frame has its end magic behind them, which is no head either. So the
        last place where bytes are no frame, before the trailer that ends the event, is what counts. A file
        without trailers, as Ringo in Erlang wrote it, goes on at the next intact head.
        """
        found = self._search(place + 1)
        resume = self._before_trailer(found)
        if resume is None:
            first = self._head(0)
            is_journal = first is not None and first.flags & _FIRST
            resume = self._size() if is_journal else found
        self._tell(place, f"no intact head; {resume - place} bytes passed over")
        return resume

    def _before_trailer(self, place: int) -> Optional[int]:
        """From where on all is intact up to the next trailer; None if there is none."""
        resume, size = place, self._size()
        while place < size:
            head = self._head(place)
            end = place + _HEAD.size + head.rest if head else size + 1
            rest = self._read(place + _HEAD.size, head.rest) if head and end <= size else b""
            if head is None or not rest or head.fault(rest):
                place = resume = self._search(place + 1)
                continue
            _, value = head.split(rest)
            if head.flags & (_TRAILER | _DELETION) and head.flags & _SKIP and value[:8] == struct.pack("<Q", place):
                return resume
            place = end
        return None

    def _search(self, place: int) -> int:
        """The next intact head, or the end of the file."""
        while True:
            block = self._read(place, _BLOCK)
            if len(block) < _HEAD.size:
                return place + len(block)
            found = block.find(_MAGIC)
            while found >= 0:
                if self._head(place + found):
                    return place + found
                found = block.find(_MAGIC, found + 1)
            place += len(block) - len(_MAGIC) + 1


def _kept_name(directory: str, name: bytes) -> bytes:
    """The name under which a node keeps a domain: another one after each deletion."""
    try:
        with open(os.path.join(directory, "deleted"), encoding="utf-8") as file:
            deleted = {each for names in json.load(file).values() for each in names}
    except FileNotFoundError:
        return name
    kept, deletions = name, 0
    while kept.decode("latin-1") in deleted:
        deletions += 1
        kept = b"%b\0#%d" % (name, deletions)
    return kept


def _data_files(directory: str, domain: Optional[Name]) -> List[str]:
    """The data files of a chunk's copy, or of all those of a node."""
    if os.path.exists(os.path.join(directory, "data")):
        if domain is not None:
            raise ValueError(f"{directory} is the copy of a chunk; a domain is looked for in the directory of a node")
        return [os.path.join(directory, "data")]
    names = (name for name in os.listdir(directory) if name.startswith("rdomain-"))
    copies = {name for name in names if os.path.exists(os.path.join(directory, name, "data"))}
    if domain is None:
        names = sorted(copies)
    else:
        name = _kept_name(directory, _bytes(domain, "domain"))
        ids = (hashlib.md5(b"%d %b" % (i, name), usedforsecurity=False) for i in range(_CHUNKS_TRIED))
        names = [copy for copy in (f"rdomain-{i.hexdigest().upper()}" for i in ids) if copy in copies]
    if not names:
        raise FileNotFoundError(f"{directory} has no copy of {'a chunk' if domain is None else repr(domain)}")
    return [os.path.join(directory, name, "data") for name in names]


def ringo_reader(
    source: Union[str, os.PathLike[str], Readable],
    *,
    domain: Optional[Name] = None,
    damaged: Optional[Callable[[str], object]] = None,
) -> Iterator[Entry]:
    """What users put, read from files in Ringo's format (``docs/disk-format.md``), all CRCs checked.

    Every entry is given whole and as it was put, or not at all. Files may be written meanwhile, by a node that
    runs: it ends before what is not wholly there. The last entries of a copy may not be acknowledged yet, nor
    ever, and an entry may come twice, with the same id. One value at a time is in memory, up to 100 MiB
    as nodes are set.

    :param source: a data file, the directory of a chunk's copy, the directory of a node, or a stream of such
        entries over HTTP (:meth:`Ringo.open_entries`, ``urllib.request.urlopen``)
    :param domain: of a node's directory only the chunks of this domain, in their order (the first 100,000)
    :param damaged: is told in a sentence what is passed over; all other entries are given. Without it
        :class:`Damaged` is raised, at the end, when all other entries have been given.
    :raises CutOff: the stream ended before its end, or says so itself; with ``next`` to go on from
    :raises Damaged: damage in files as above, in a stream at once
    :raises OSError: a file cannot be read
    """
    if not isinstance(source, (str, os.PathLike)):
        if domain is not None:
            raise ValueError("a domain is looked for in the directory of a node, not in a stream")
        yield from _streamed(source)
        return
    path = os.fspath(source)
    places: List[str] = []
    for name in _data_files(path, domain) if os.path.isdir(path) else [path]:
        file = _DataFile(name, damaged or places.append)
        try:
            yield from file.entries()
        finally:
            file.close()
    if places:
        raise Damaged(places)


def _streamed(source: Readable) -> Iterator[Entry]:
    count = 0
    position: Dict[str, Any] = {}

    def cut_off(code: str, message: str) -> RingoError:
        failed = CutOff(code, message)
        failed.next = position.get("next")
        return failed

    def exactly(size: int) -> bytes:
        parts = bytearray()
        while len(parts) < size:
            try:
                block = source.read(min(_BLOCK, size - len(parts)))
            except http.client.IncompleteRead:
                block = b""
            except RingoError as failed:
                failed.next = position.get("next")
                raise
            if not block:
                raise cut_off("cut-off", f"the stream was cut off behind {count} entries")
            parts += block
        return bytes(parts)

    while "end" not in position:
        head = _Head.of(exactly(_HEAD.size))
        if head is None:
            raise Damaged([f"no intact head behind {count} entries of the stream"])
        rest = exactly(head.rest)
        wrong = head.fault(rest)
        if wrong or (head.flags & _EXTERNAL and not head.flags & _SKIP):
            raise Damaged([f"{wrong or 'a value that is not in it'} behind {count} entries of the stream"])
        key, value = head.split(rest)
        if not head.flags & _SKIP:
            count += 1
            yield Entry(key, value, head.id, head.time)
        elif key == _POSITION:
            position = {**position, **_json(value)}
    if position["end"] is not True:
        raise cut_off(str(position.get("code", "error")), str(position.get("message", "the stream ended early")))
    if position.get("entries") != count:
        raise cut_off("cut-off", f"{count} entries came of {position.get('entries')}")
