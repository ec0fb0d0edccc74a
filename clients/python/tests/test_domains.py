"""Whole domains, batches and monitoring, on a node at RINGO_HOST. Run by ``scripts/test-python``."""

from __future__ import annotations

import hashlib
import http.client
import json
import os
import unittest
import uuid
from typing import Any, List, Tuple, Union

from ringo import NotFound, Refused, Ringo, RingoError, Stored, ringo_reader

ITEMS = [(b"key%d" % (i % 900), b"value %d" % i) for i in range(1200)]


class DomainsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.ringo = Ringo(os.environ["RINGO_HOST"], timeout=60)
        self.addCleanup(self.ringo.close)
        self.domain = "domains" + uuid.uuid4().hex
        self.chunk = self.ringo.create(self.domain, replicas=1).chunk

    def ask(self, path: str) -> Tuple[int, Any]:
        connection = http.client.HTTPConnection(os.environ["RINGO_HOST"], timeout=70)
        self.addCleanup(connection.close)
        connection.request("GET", path)
        reply = connection.getresponse()
        return reply.status, json.loads(reply.read())

    def test_a_batch_is_read_back_by_a_scan(self) -> None:
        self.assertEqual(len(ITEMS), self.ringo.put_many(self.domain, ITEMS))
        entries = list(self.ringo.entries(self.domain))
        self.assertEqual(ITEMS, [(entry.key, entry.value) for entry in entries])
        keys = sorted({key for key, _ in ITEMS})
        self.assertEqual(keys, list(self.ringo.keys(self.domain)))
        self.assertEqual(keys[8:11], list(self.ringo.keys(self.domain, after=keys[7], limit=3)))
        self.assertEqual([], list(self.ringo.entries(self.domain, until=entries[0].time)))
        self.assertEqual([], self.ringo.get(self.domain, keys[0], since=entries[-1].time + 100))
        with self.ringo.open_entries(self.domain) as stream:
            self.assertEqual(ITEMS, [(entry.key, entry.value) for entry in ringo_reader(stream)])
        rest = list(self.ringo.entries(self.domain, start=entries[499].next, limit=3))
        self.assertEqual(entries[500:503], rest)

    def test_a_domain_has_a_retention_policy(self) -> None:
        policy = self.ringo.retention(self.domain, keep="90d", hold=b"a/b")
        self.assertEqual(("90d", ["a%2Fb"]), (policy["keep"], policy["holds"]))
        self.assertEqual(policy, self.ringo.retention(self.domain))
        with self.assertRaises(Refused) as refused:
            self.ringo.delete(self.domain)
        self.assertEqual("locked", refused.exception.code)

    def test_an_erased_key_has_no_values(self) -> None:
        self.ringo.put_many(self.domain, [(b"gone", b"1"), (b"stays", b"2"), (b"gone", b"3")])
        erased = self.ringo.erase(self.domain, b"gone")
        self.assertEqual((2, []), (erased["values"], erased["working"]))
        self.assertEqual(([], [b"2"]), (self.ringo.get(self.domain, b"gone"), self.ringo.get(self.domain, b"stays")))
        with self.assertRaises(NotFound):
            self.ringo.erase("nowhere", b"gone")

    def test_a_domain_is_followed(self) -> None:
        self.ringo.put_many(self.domain, ITEMS[:2])
        following = self.ringo.entries(self.domain, follow=True)
        self.addCleanup(following.close)  # type: ignore[attr-defined]
        self.assertEqual(ITEMS[:2], [(entry.key, entry.value) for entry in (next(following), next(following))])
        self.ringo.put(self.domain, *ITEMS[2])
        self.assertEqual(ITEMS[2][1], next(following).value)

    def test_items_are_answered_one_by_one_and_stored_once(self) -> None:
        answers: List[Union[Stored, RingoError]] = []

        def put() -> int:
            return self.ringo.put_many(
                self.domain, ITEMS[:5], idempotency_key="once", result=lambda _, answer: answers.append(answer)
            )

        self.assertEqual((5, 5), (put(), put()))
        self.assertEqual(answers[:5], answers[5:])
        self.assertEqual(5, len(list(self.ringo.entries(self.domain))))

    def test_an_item_that_is_refused_says_which_one_it_is(self) -> None:
        with self.assertRaises(Refused) as raised:
            self.ringo.put_many(self.domain, [(b"a", b"1"), (b"k" * 4097, b"2"), (b"b", b"3")])
        self.assertEqual(1, raised.exception.item)
        self.assertEqual([b"a"], list(self.ringo.keys(self.domain)))

    def test_a_missing_domain(self) -> None:
        for call in (self.ringo.keys, self.ringo.entries):
            with self.assertRaises(NotFound):
                list(call("nowhere"))

    def test_health(self) -> None:
        health = self.ringo.health()
        self.assertIn(health["state"], ("ok", "under-replicated"))
        self.assertTrue(health["summary"])
        self.assertEqual((1, [], 0), (health["nodes"], health["unreachable"], health["unavailable"]))

    def test_a_chunk_by_its_id(self) -> None:
        self.ringo.put_many(self.domain, ITEMS[:3])
        self.assertEqual(hashlib.md5(f"0 {self.domain}".encode()).hexdigest().upper(), self.chunk)
        for number in ("0x" + self.chunk, "0x" + self.chunk.lower(), str(int(self.chunk, 16))):
            with self.subTest(number):
                status, answer = self.ask("/mon/domains/domain?id=" + number)
                self.assertEqual((200, [self.chunk, self.domain, 0]), (status, answer[:3]))
                (replica,) = answer[3]
                self.assertEqual([node["node"] for node in self.ringo.nodes()], [replica["node"]])
                size = sum(len(key) + len(value) for key, value in ITEMS[:3])
                self.assertEqual((3, False, True), (replica["num_entries"], replica["full"], replica["owner"]))
                self.assertGreaterEqual(replica["size"], size)
        self.assertEqual((404, "Unknown domain"), self.ask("/mon/domains/domain?id=0x0"))
        status, answer = self.ask("/mon/domains/domain?id=abc")
        self.assertEqual((400, "bad-parameter"), (status, answer["code"]))

    def test_resets_answer_as_they_did(self) -> None:
        for path in ("/mon/ring/reset", "/mon/domains/reset"):
            self.assertEqual((200, ["ok", "killed"]), self.ask(path))
