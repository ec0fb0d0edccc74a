"""A stub gateway that sends scripted responses and closes connections at scripted points."""

from __future__ import annotations

import socketserver
import threading
from typing import Callable, Dict, Iterable, List, NamedTuple, Optional, Tuple, Union


class Request(NamedTuple):
    """A received request with its complete body."""

    method: str
    target: str
    headers: Dict[str, str]
    body: bytes


Reply = Union[bytes, None, Iterable[bytes]]
"""The bytes to send, in one piece or in parts. :data:`CLOSE` or None closes the connection."""

Answer = Union[Reply, Callable[[Request], Reply]]
"""A reply, or the function that makes it."""

CLOSE = b"\0CLOSE\0"


def response(body: bytes, status: str = "200 OK", *headers: str) -> bytes:
    """A response with Content-Length."""
    lines = [f"HTTP/1.1 {status}", *headers, f"Content-Length: {len(body)}", "", ""]
    return "\r\n".join(lines).encode("ascii") + body


def chunked(*parts: bytes, ends: bool = True, headers: str = "") -> bytes:
    """A chunked response, which is truncated unless ``ends`` is true."""
    head = f"HTTP/1.1 200 OK\r\n{headers}Transfer-Encoding: chunked\r\n\r\n".encode("ascii")
    chunks = b"".join(b"%x\r\n%b\r\n" % (len(part), part) for part in parts)
    return head + chunks + (b"0\r\n\r\n" if ends else CLOSE)


NODES = "/mon/ring/nodes"
"""Clients request this path in the background for discovery. These requests are not recorded."""


class GatewayStub(socketserver.ThreadingTCPServer):
    """Sends the given responses in order and repeats the last one."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, *answers: Answer, address: Tuple[str, int] = ("127.0.0.1", 0)) -> None:
        super().__init__(address, _Connection)
        self.answers = answers
        self.requests: List[Request] = []
        self.connections = 0
        self.lock = threading.Lock()
        self.host = f"{address[0]}:{self.server_address[1]}"
        self._thread = threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True)
        self._thread.start()

    def nodes(self) -> bytes:
        """The JSON response to node discovery."""
        return b"[]"

    def answer(self, request: Request) -> Reply:
        with self.lock:
            number = len(self.requests)
            self.requests.append(request)
        answer = self.answers[min(number, len(self.answers) - 1)]
        return answer(request) if callable(answer) else answer

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self._thread.join(10)
        self.server_close()


class _Connection(socketserver.StreamRequestHandler):
    server: GatewayStub
    timeout = 20

    def handle(self) -> None:
        is_counted = False
        try:
            while True:
                request = self._request()
                if request and request.target.startswith(NODES):
                    # Without this header, the client could reuse the connection just as it closes.
                    self.wfile.write(response(self.server.nodes(), "200 OK", "Connection: close"))
                    return
                if request and not is_counted:
                    is_counted = True
                    with self.server.lock:
                        self.server.connections += 1
                reply = self.server.answer(request) if request else None
                if not reply:
                    return
                for part in [reply] if isinstance(reply, bytes) else reply:
                    self.wfile.write(part[: -len(CLOSE)] if part.endswith(CLOSE) else part)
                    self.wfile.flush()
                    if part.endswith(CLOSE):
                        return
        except OSError:
            return

    def _request(self) -> Optional[Request]:
        line = self.rfile.readline().decode("ascii")
        if not line:
            return None
        method, target, _ = line.split()
        headers: Dict[str, str] = {}
        for field in iter(self.rfile.readline, b"\r\n"):
            name, _, value = field.decode("ascii").partition(":")
            headers[name.lower()] = value.strip()
        body = b""
        if headers.get("transfer-encoding") == "chunked":
            while True:
                size = int(self.rfile.readline(), 16)
                body += self.rfile.read(size)
                self.rfile.readline()
                if not size:
                    break
        else:
            body = self.rfile.read(int(headers.get("content-length", "0")))
        return Request(method, target, headers, body)
