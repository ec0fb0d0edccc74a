"""Converts entries to a DataFrame. Imported on demand, because pandas is optional."""

from __future__ import annotations

import json
from typing import Any, Dict, Iterable, List, Optional, Sequence

from .models import Name, StreamedEntry

try:
    import pandas
except ImportError as missing:
    raise ImportError("read_frame() requires pandas; install it with 'pip install pandas'") from missing


def to_frame(
    entries: Iterable[StreamedEntry], columns: Optional[Sequence[str]], key_encoding: Optional[str]
) -> pandas.DataFrame:
    if isinstance(columns, str):
        raise TypeError(f"columns must be a list of field names, such as [{columns!r}]")
    rows = []
    cells: Dict[str, List[Any]] = {name: [] for name in (["value"] if columns is None else columns)}
    for entry in entries:
        rows.append((_key_of(entry, key_encoding), entry.id, entry.time, entry.next, entry.metadata))
        fields = {"value": entry.value} if columns is None else _fields_of(entry)
        for name, column in cells.items():
            column.append(fields.get(name))
    frame = pandas.DataFrame(rows, columns=["key", "id", "time", "next", "metadata"])
    frame["time"] = pandas.to_datetime(frame["time"], unit="s", utc=True)
    for name, column in cells.items():
        while name in frame:
            name = f"value.{name}"
        frame[name] = pandas.Series(column, dtype=object).astype(_dtype_of(column))
    return frame


def _key_of(entry: StreamedEntry, encoding: Optional[str]) -> Name:
    try:
        return entry.key if encoding is None else entry.key.decode(encoding)
    except UnicodeDecodeError:
        raise ValueError(f"the key {entry.key!r:.80} is not valid {encoding}; pass key_encoding=None") from None


def _fields_of(entry: StreamedEntry) -> Dict[str, Any]:
    try:
        fields = json.loads(entry.value)
    except ValueError:
        fields = None
    if not isinstance(fields, dict):
        raise ValueError(f"version {entry.id} of {entry.key!r:.80} is not a JSON object; omit columns to read bytes")
    return fields


def _dtype_of(column: List[Any]) -> str:
    """Returns a type that holds every cell exactly. pandas would round large integers next to a missing cell."""
    kinds = {type(cell) for cell in column if cell is not None}
    largest = max((abs(cell) for cell in column if isinstance(cell, int)), default=0)
    if kinds == {int} and largest < 2**63:
        # Some operations of pandas 1.5 fail for nullable types, so those are used only if needed.
        return "Int64" if None in column else "int64"
    if kinds in ({float}, {int, float}) and largest <= 2**53:
        return "float64"
    if kinds == {bool}:
        return "boolean" if None in column else "bool"
    return "object"
