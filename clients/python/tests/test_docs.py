"""Runs the documentation's examples against a node. Started by ``scripts/test-python``."""

from __future__ import annotations

import doctest
import hashlib
import os
import subprocess
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path

from frames import frame
from ringo import Ringo

DOCS = Path(__file__).parents[3] / "docs"
PAGE = DOCS / "reference" / "python.md"


class DocsTest(unittest.TestCase):
    def test_examples(self) -> None:
        # The node is cold, and perhaps on a busy machine.
        page = PAGE.read_text("utf-8").replace('= Ringo("127.0.0.1:15000")', '= Ringo("127.0.0.1:15000", timeout=60)')
        page = page.replace("127.0.0.1:15000", os.environ["RINGO_HOST"])
        page = page.replace("data/4ad594cc5efbab13f5ff471b5d16b9c6", os.environ["RINGO_NODE_DIRECTORY"])
        flags = doctest.ELLIPSIS | doctest.REPORT_NDIFF
        test = doctest.DocTestParser().get_doctest(page, {}, PAGE.name, str(PAGE), 0)
        self.assertTrue(test.examples)
        output: list[str] = []
        here = os.getcwd()
        with tempfile.TemporaryDirectory() as directory:
            os.chdir(directory)
            try:
                result = doctest.DocTestRunner(optionflags=flags).run(test, out=output.append)
            finally:
                os.chdir(here)
        self.assertEqual(0, result.failed, "".join(output))

    def test_copying_old_directories(self) -> None:
        page = (DOCS / "guides" / "from-erlang.md").read_text("utf-8").replace("127.0.0.1:15000", os.environ["RINGO_HOST"])
        program = textwrap.dedent(page.split("Write `bring_over.py`:\n")[1].split("\n<!--")[0])
        first, second, third = (frame(b"key", value, random=i) for i, value in enumerate((b"a", b"b", b"c")))
        replicas = {"one": (0, first), "two": (1, third), "three": (0, first + second), "four": (7, b"")}
        with tempfile.TemporaryDirectory() as directory, Ringo(os.environ["RINGO_HOST"], timeout=60) as ringo:
            for node, (number, data) in replicas.items():
                chunk = hashlib.md5(b"%d copied" % number, usedforsecurity=False).hexdigest().upper()
                replica = Path(directory, node, f"rdomain-{chunk}")
                replica.mkdir(parents=True)
                (replica / "data").write_bytes(data)
            ringo.create("copied")
            nodes = [str(Path(directory, node)) for node in replicas]
            run = [sys.executable, "-c", program, "copied", *nodes]
            printed = subprocess.run(run, check=True, stdout=subprocess.PIPE, timeout=60).stdout
            self.assertEqual(b"3", printed.strip())
            self.assertEqual([b"a", b"b", b"c"], ringo.get("copied", "key"))
