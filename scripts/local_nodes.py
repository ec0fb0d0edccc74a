"""Shared by the test scripts that start nodes on this machine."""
import os
import random
import shlex
import socket
import sys
from contextlib import ExitStack
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
RINGO = shlex.split(os.environ.get("RINGO", "")) or [ROOT / "ringo"]


def free_ports(count):
    """Returns the first of some consecutive ports below the ephemeral range."""
    for first in random.sample(range(26_000, 32_000), 100):
        try:
            with ExitStack() as sockets:
                for port in range(first, first + count):
                    sockets.enter_context(socket.create_server(("127.0.0.1", port)))
            return first
        except OSError:
            continue
    sys.exit("no free ports")
