"""The asyncio client against an idle gateway. The shared scenarios in ``clients`` cover the rest."""

from __future__ import annotations

import asyncio
import threading
import unittest
from typing import Iterator

from gateway_stub import GatewayStub, Request, response
from ringo import Change
from ringo.aio import AsyncRingo

HEAD = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
EVENT = b"id: 1.1\nevent: caught-up\ndata: {}\n\n"


class EndlessWatchTest(unittest.TestCase):
    def setUp(self) -> None:
        self.over = threading.Event()
        self.addCleanup(self.over.set)

    def answer(self, request: Request) -> Iterator[bytes]:
        if request.target.startswith("/mon/ring/health"):
            yield response(b"{}")
            return
        yield HEAD + b"%x\r\n%b\r\n" % (len(EVENT), EVENT)
        self.over.wait(60)

    def test_a_watch_that_is_left_or_cancelled_ends_its_thread(self) -> None:
        async def watch() -> None:
            async with AsyncRingo(stub.host) as ringo:
                changes = ringo.table("t").watch()
                self.assertEqual(Change("caught-up", None, None, 0, "1.1"), await changes.__anext__())
                thread = next(each for each in threading.enumerate() if each.name.startswith("ringo-items"))
                waiting = asyncio.ensure_future(changes.__anext__())
                with self.assertRaises(asyncio.TimeoutError):
                    await asyncio.wait_for(waiting, 0.1)
            # Unless the read is interrupted, this blocks for as long as the gateway is idle.
            await asyncio.wait_for(asyncio.to_thread(thread.join), 20)

        with GatewayStub(self.answer) as stub:
            asyncio.run(watch())
            self.over.set()

    def test_calls_do_not_wait_for_the_ends_of_watches(self) -> None:
        async def watch() -> None:
            async with AsyncRingo(stub.host) as ringo:
                watches = [ringo.table("t").watch() for _ in range(40)]
                await asyncio.gather(*(changes.__anext__() for changes in watches))
                waiting = [asyncio.ensure_future(changes.__anext__()) for changes in watches]
                await asyncio.sleep(0)
                self.assertEqual({}, await asyncio.wait_for(ringo.health(timeout=20), 20))
                for each in waiting:
                    each.cancel()
                await asyncio.wait(waiting)

        with GatewayStub(self.answer) as stub:
            asyncio.run(watch())
            self.over.set()
