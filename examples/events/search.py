"""Searches the events of a domain, and serves a page for it.

Reads the whole domain into an index in memory when it starts, and follows it from then on. The index needs no backup:
it can be rebuilt at any time.
"""

import json
import os
import sqlite3
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

from ringo import Ringo

GATEWAY = os.environ.get("RINGO_URL", "http://127.0.0.1:15000")
PORT = int(os.environ.get("PORT", "8000"))
PAGE = Path(__file__).with_name("search.html").read_bytes()

index = sqlite3.connect(":memory:", check_same_thread=False, isolation_level=None)
index.execute("CREATE VIRTUAL TABLE events USING fts5(text, user, time UNINDEXED)")
lock = threading.Lock()


def follow():
    """Adds every event to the index, and new ones as they come."""
    for entry in Ringo(GATEWAY).entries("events", follow=True):
        row = (entry.value.decode(errors="replace"), entry.key.decode(errors="replace"), entry.time)
        with lock:
            index.execute("INSERT INTO events VALUES (?, ?, ?)", row)


def search(words):
    """Returns the newest 100 events that match all these words as prefixes."""
    query = " ".join('"%s"*' % word.replace('"', '""') for word in words.split())
    where = "WHERE events MATCH ?" if query else "WHERE ? = ''"
    with lock:
        rows = index.execute(f"SELECT time, user, text FROM events {where} ORDER BY rowid DESC LIMIT 100", [query])
        return [dict(zip(("time", "user", "text"), row)) for row in rows]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlsplit(self.path)
        if url.path == "/":
            self.respond("text/html; charset=utf-8", PAGE)
        elif url.path == "/events":
            words = parse_qs(url.query).get("words", [""])[0]
            self.respond("application/json", json.dumps(search(words)).encode())
        else:
            self.send_error(404)

    def respond(self, content_type, body):
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


server = ThreadingHTTPServer(("127.0.0.1", PORT), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(f"http://127.0.0.1:{PORT}/", flush=True)
follow()
