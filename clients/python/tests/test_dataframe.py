"""``read_frame`` against a stub gateway. The example notebook runs it against a cluster."""

from __future__ import annotations

import base64
import importlib.util
import json
import unittest
from typing import Any

from gateway_stub import GatewayStub, response
from ringo import Incomplete, Metadata, Ringo


@unittest.skipUnless(importlib.util.find_spec("pandas"), "requires pandas")
class ReadFrameTest(unittest.TestCase):
    def read(self, *values: bytes, path: str = "%C3%A9", end: Any = None, **options: Any) -> Any:
        entry = {"path": path, "id": "A1", "time": 86400, "next": "0:9", "metadata": {"type": "a/b"}}
        lines = [{**entry, "size": len(value), "value": base64.b64encode(value).decode()} for value in values]
        lines.append(end or {"end": True, "entries": len(values)})
        body = "".join(json.dumps(line) + "\n" for line in lines).encode()
        with GatewayStub(response(body)) as stub, Ringo(stub.host) as ringo:
            frame = ringo.read_frame("events", **options)
            self.query = set(stub.requests[0].target.partition("?")[2].split("&"))
            return frame

    def test_an_entry_is_a_row(self) -> None:
        (row,) = self.read(b"\xff\0").to_dict("records")
        self.assertEqual("1970-01-02T00:00:00+00:00", row.pop("time").isoformat())
        self.assertEqual({"key": "é", "id": "A1", "next": "0:9", "metadata": Metadata("a/b"), "value": b"\xff\0"}, row)

    def test_an_empty_selection_has_all_columns(self) -> None:
        frame = self.read(columns=["n"], start="0:2", limit=3, since=4, until=5, skip_expired=True, partial=True)
        self.assertEqual(["key", "id", "time", "next", "metadata", "n"], list(frame))
        self.assertEqual(0, len(frame))
        self.assertLess({"from=0%3A2", "limit=3", "since=4", "until=5", "skip-expired", "partial"}, self.query)

    def test_fields_are_neither_rounded_nor_confused_with_other_columns(self) -> None:
        first = {"id": 2**53 + 1, "mixed": 2**53 + 1, "huge": 2**70, "price": 1, "paid": True, "tags": ["a"]}
        frame = self.read(json.dumps(first).encode(), b'{"mixed":0.5,"price":0.5}', columns=list(first))
        self.assertEqual(["A1", "A1"], list(frame["id"]))
        fields = frame.loc[:, "value.id":]
        self.assertEqual(list(first.values()), [fields[name][0] for name in fields])
        self.assertEqual([True, False, True, False, True, True], list(fields.isna().loc[1]))
        self.assertEqual(["Int64", "object", "object", "float64", "boolean", "object"], list(map(str, fields.dtypes)))

    def test_complete_columns_can_be_pivoted(self) -> None:
        frame = self.read(b'{"item":"a","price":2}', b'{"item":"b","price":3}', columns=["item", "price"])
        sums = frame.pivot_table(index="key", columns="item", values="price", aggfunc="sum", margins=True)
        self.assertEqual(5, sums.loc["All", "All"])

    def test_undecodable_entries_are_errors(self) -> None:
        for value in (b"\xff", b"[1]"):
            with self.subTest(value), self.assertRaisesRegex(ValueError, "A1 .* not a JSON object"):
                self.read(value, columns=["n"])
        with self.assertRaisesRegex(ValueError, "key_encoding=None"):
            self.read(b"", path="%FF")
        self.assertEqual([b"\xff"], list(self.read(b"", path="%FF", key_encoding=None)["key"]))

    def test_a_failed_read_resumes_before_the_discarded_rows(self) -> None:
        with self.assertRaises(Incomplete) as raised:
            self.read(b"", end={"end": False, "code": "incomplete", "next": "0:9"}, start="0:2")
        self.assertEqual("0:2", raised.exception.next)
