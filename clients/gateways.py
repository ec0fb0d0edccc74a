"""Proxies between the clients and the node that inject the faults of a scenario."""

from __future__ import annotations

import contextlib
import http.client
import itertools
import json
import os
import queue
import re
import socket
import ssl
import sys
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any, Callable, Dict, Iterator, List, Union

CLIENTS = Path(__file__).resolve().parent
sys.path.insert(0, str(CLIENTS.parent / "clients/python/tests"))

from gateway_stub import CLOSE, GatewayStub, Request, chunked, response  # noqa: E402

LIMIT = 120
"""Seconds that a call may take."""

QUIET = 7
"""Seconds of a watch without events."""

REFUSALS = {
    "busy": ("503 Service Unavailable", "busy"),
    "full": ("507 Insufficient Storage", "full"),
    "too-many": ("429 Too Many Requests", "too-many-requests", "Retry-After: 1"),
}
"""Status, error code and extra headers of each kind of rejected write."""

PAGE = """<!DOCTYPE html>
<script type="module">
  import { Ringo } from './ringo.js';

  const ringo = new Ringo(undefined, { token: TOKEN });
  const tell = (text) => fetch('/result', { method: 'POST', body: text });
  try {
    const domain = `browser-${Date.now()}`;
    await ringo.create(domain);
    await ringo.put(domain, 'greeting', new Blob(['hello, world']));
    tell(new TextDecoder().decode((await ringo.get(domain, 'greeting'))[0]));
  } catch (error) {
    tell(error.stack);
  }
</script>
"""


class Failed(Exception):
    """A client deviated from the scenario."""


def wait_until(what: str, condition: Callable[[], bool]) -> None:
    end = time.monotonic() + LIMIT
    while not condition():
        if time.monotonic() > end:
            raise Failed(f"{what}: not within {LIMIT} s")
        time.sleep(0.05)


class Node:
    """The node that RINGO_URL names, and its tokens."""

    def __init__(self) -> None:
        self.url = os.environ["RINGO_URL"]
        self.ca = os.path.join(os.environ["RINGO_TLS"], "ca.crt")
        self.trust = ssl.create_default_context(cafile=self.ca)
        secret = Path(os.environ["RINGO_NODE_DIRECTORY"], "admin-token")
        wait_until("the node has an administrator's token", secret.exists)
        self.tokens = {"": "", "admin": secret.read_text("ascii").strip()}
        self.create_token("reader", "read=*")
        self.create_token("expired", "read=*&expires=1s")
        wait_until("the token expires", lambda: self.status_with("expired") == 401)

    def create_token(self, name: str, permissions: str) -> None:
        # The tokens of an earlier run on the same node may still be there.
        unique = f"{name}-{os.getpid()}"
        reply = self.ask("POST", f"/mon/tokens/{unique}?{permissions}", "admin")
        self.tokens[name] = json.load(reply)["token"]

    def expire(self, domain: str) -> None:
        """Expires all entries of a domain, and keeps later ones."""
        self.ask("POST", f"/mon/retention/{domain}?keep=1s", "admin")
        wait_until("the entries expire", lambda: b'"keys":0' in self.ask("GET", f"/mon/data/{domain}?keys", "admin").read())
        self.ask("POST", f"/mon/retention/{domain}?keep=1d", "admin")

    def status_with(self, token: str) -> int:
        try:
            return int(self.ask("GET", "/mon/data", token).status)
        except urllib.error.HTTPError as failed:
            return failed.code
        except OSError:
            # The node aborts requests in flight when their token expires.
            return 0

    def ask(self, method: str, target: str, token: str) -> Any:
        headers = {"Authorization": f"Bearer {self.tokens[token]}"}
        request = urllib.request.Request(self.url + target, method=method, headers=headers)
        return urllib.request.urlopen(request, timeout=LIMIT, context=self.trust)


class Gateway(GatewayStub):
    """Forwards requests to the node. The script names one fault per request; later requests pass unchanged."""

    def __init__(self, name: str, scenario: Gateways, script: List[str]) -> None:
        super().__init__(address=(scenario.hosts[name], scenario.port))
        self.scenario = scenario
        self.script = itertools.cycle(script[:-1]) if script[-1:] == ["..."] else iter(script)
        self.is_stopped = False
        self.discovered = threading.Event()

    def answer(self, request: Request) -> Union[None, bytes, Iterator[bytes]]:
        if self.is_stopped:
            return None
        with self.lock:
            self.requests.append(request)
            fault, _, other = next(self.script, "pass").partition(" ")
        if fault in REFUSALS:
            status, code, *headers = REFUSALS[fault]
            failure = {"code": code, "message": "This is refused: wait a little."}
            return response(json.dumps(failure).encode(), status, "Ringo-Result: not-stored", *headers)
        if fault == "unknown":
            failure = {"code": "outcome-unknown", "message": "The write may be done, now or later."}
            return response(json.dumps(failure).encode(), "504 Gateway Timeout", "Ringo-Result: unknown")
        if fault == "incomplete":
            return self.forward(request) if "partial" in request.target else incomplete(request)
        if fault == "redirect":
            location = f"Location: http://{self.scenario.address(other)}{request.target}"
            return response(b"", "307 Temporary Redirect", location)
        if fault == "silent":
            self.scenario.over.wait(LIMIT)
        if fault == "quiet":
            return self.quiet()
        if fault in ("silent", "drop"):
            return None
        reply = self.forward(request)
        if fault == "lose":
            b"".join(reply)
            return None
        return {"pass": lambda: reply, "cut": lambda: half(reply), "one": lambda: one_event(reply), "slow": lambda: slowly(reply)}[fault]()

    def quiet(self) -> Iterator[bytes]:
        """An idle watch that disconnects after the client's timeout has elapsed."""
        yield chunked(b":\n\n", ends=False)[: -len(CLOSE)]
        self.scenario.over.wait(QUIET)
        yield CLOSE

    def nodes(self) -> bytes:
        self.discovered.set()
        names = [{"node": f"ringo-{'0' * 32}@{host}", "ok": True} for host in self.scenario.hosts.values()]
        return json.dumps(names).encode()

    def forward(self, request: Request) -> Iterator[bytes]:
        """Forwards a request on a new connection and streams the response."""
        node = urllib.parse.urlsplit(self.scenario.node.url)
        connection = http.client.HTTPSConnection(node.netloc, timeout=LIMIT, context=self.scenario.node.trust)
        hop = ("host", "connection", "transfer-encoding", "content-length", "upgrade", "http2-settings")
        headers = {name: value for name, value in request.headers.items() if name not in hop}
        with contextlib.closing(connection):
            connection.request(request.method, request.target, request.body or None, headers)
            reply = connection.getresponse()
            lines = [f"{name}: {value}" for name, value in reply.getheaders()]
            yield "\r\n".join([f"HTTP/1.1 {reply.status} {reply.reason}", *lines, "", ""]).encode("latin-1")
            chunked = reply.getheader("Transfer-Encoding") == "chunked"
            while part := reply.read1(65536):
                yield b"%x\r\n%b\r\n" % (len(part), part) if chunked else part
            if chunked:
                yield b"0\r\n\r\n"

    def end(self) -> None:
        if not self.discovered.wait(LIMIT):
            raise Failed("the client did not ask for the other nodes")
        self.is_stopped = True
        self.shutdown()
        self.server_close()


def incomplete(request: Request) -> bytes:
    """The reply to a get or a scan that finds the value ``v`` while missing nodes may have more."""
    reason = "missing nodes may have more"
    header = f"Ringo-Incomplete: {reason}"
    if "json" not in request.headers.get("accept", ""):
        return response(b"1 ok v", "200 OK", header)
    entry = {"path": "k", "id": "1", "time": 1, "size": 1, "value": "dg==", "next": "0:3"}
    end: Dict[str, Any] = {"end": False, "code": "incomplete", "message": reason, "next": "0:3"}
    if request.target.count("/") > 3:
        end = {"end": True, "values": 1, "incomplete": reason}
    return response(f"{json.dumps(entry)}\n{json.dumps(end)}\n".encode(), "200 OK")


def half(reply: Iterator[bytes]) -> Iterator[bytes]:
    """The head of a reply and half of its body."""
    head, body = next(reply), b"".join(reply)
    # Some HTTP libraries mistake such a response for a complete one.
    yield head[:-2] + b"Connection: close\r\n\r\n" + body[: len(body) // 2] + CLOSE


def slowly(reply: Iterator[bytes]) -> Iterator[bytes]:
    """Trickles the body over 14 seconds."""
    yield next(reply)
    body = b"".join(reply)
    size = len(body) // 14 + 1
    for offset in range(0, len(body), size):
        time.sleep(1)
        yield body[offset : offset + size]


def one_event(reply: Iterator[bytes]) -> Iterator[bytes]:
    """A reply up to its first event."""
    yield next(reply)
    for part in reply:
        begin, end, _ = part.partition(b"\n\n")
        if end:
            size = begin.index(b"\r\n") + 2
            event = begin[size:] + end
            yield b"%x\r\n%b\r\n" % (len(event), event) + CLOSE
            return
        yield part


class Gateways:
    """The gateways of a scenario: one port at several loopback addresses, like the nodes of a cluster."""

    def __init__(self, node: Node, scripts: Dict[str, List[str]]) -> None:
        self.node = node
        self.over = threading.Event()
        self.hosts = {name: f"127.0.0.{number}" for number, name in enumerate(scripts, 1)}
        self.port = 0
        self.all: Dict[str, Gateway] = {}
        for name, script in scripts.items():
            self.all[name] = Gateway(name, self, script)
            self.port = self.all[name].server_address[1]
        if not scripts:
            with socket.create_server(("127.0.0.1", 0)) as free:
                self.port = free.getsockname()[1]

    def address(self, name: str) -> str:
        return f"{self.hosts.get(name, '127.0.0.9')}:{self.port}"

    def end(self) -> None:
        self.over.set()
        for gateway in self.all.values():
            if not gateway.is_stopped:
                gateway.is_stopped = True
                gateway.shutdown()
                gateway.server_close()


class Page(Gateway):
    """A web server with a page that uses the client, and passes the rest on to the node."""

    result: queue.Queue[str] = queue.Queue()

    def answer(self, request: Request) -> Union[None, bytes, Iterator[bytes]]:
        if request.target.startswith("/mon/"):
            return super().answer(request)
        if request.target == "/result":
            self.result.put(request.body.decode())
        if request.target == "/":
            token = json.dumps(self.scenario.node.tokens["admin"])
            return response(PAGE.replace("TOKEN", token).encode(), "200 OK", "Content-Type: text/html")
        file = CLIENTS / "javascript/src" / Path(request.target).name
        if not file.is_file():
            return response(b"", "404 Not Found")
        return response(file.read_bytes(), "200 OK", "Content-Type: text/javascript")
