#!/usr/bin/env python3
"""The loads of cases.py. run.py starts this program in the network of a container, but outside its memory limit.

    loads.py overfill MIB    stores sessions, and then this many MiB of cached pages
    loads.py sessions        reads these sessions
    loads.py large-values    starts a node behind the container's proxy, and lets many clients use values of 1 MB
"""
import contextlib
import random
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

PORT = 11211
NODE_PORT = 11212
PATIENCE_SECONDS = 180
SESSIONS = [b"session:%d" % number for number in range(100)]
PAGE_BYTES = [200, 200, 2_000, 2_000, 20_000, 50_000, 120_000]
PIPELINE = 200
CLIENTS = 300


class Refused(OSError):
    """The answer is a SERVER_ERROR."""


class Client:
    def __init__(self) -> None:
        self.socket = socket.create_connection(("127.0.0.1", PORT), PATIENCE_SECONDS)
        self.answers = self.socket.makefile("rb")

    def store(self, items: dict[bytes, bytes]) -> None:
        self.socket.sendall(b"".join(b"set %s 0 0 %d\r\n%s\r\n" % (key, len(value), value) for key, value in items.items()))
        for _ in items:
            self.expect(b"STORED\r\n")

    def require(self, key: bytes, value: bytes) -> None:
        self.socket.sendall(b"get %s\r\n" % key)
        self.expect(b"VALUE %s 0 %d\r\n" % (key, len(value)))
        if self.answers.read(len(value) + 2) != value + b"\r\n":
            raise OSError(f"{key!r} has another value.")
        self.expect(b"END\r\n")

    def expect(self, line: bytes) -> None:
        if (answer := self.answers.readline()) != line:
            kind = Refused if answer.startswith(b"SERVER_ERROR") else OSError
            raise kind(f"The answer is {answer!r} instead of {line!r}.")


def await_service() -> Client:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            client = Client()
            client.store({b"probe": b"1"})
            return client
        time.sleep(1)
    raise OSError(f"Nothing is stored within {PATIENCE_SECONDS} s.")


def overfill(mib: int) -> None:
    client = await_service()
    client.store(dict.fromkeys(SESSIONS, b"kept"))
    noise = random.Random(1)
    block = noise.randbytes(max(PAGE_BYTES))
    sent_bytes = 0
    while sent_bytes < mib << 20:
        pages = {b"pages:%d:%d" % (sent_bytes, number): block[: noise.choice(PAGE_BYTES)] for number in range(PIPELINE)}
        client.store(pages)
        sent_bytes += sum(map(len, pages.values()))


def sessions() -> None:
    client = await_service()
    for key in SESSIONS:
        client.require(key, b"kept")


def large_values() -> None:
    value = random.Random(1).randbytes(1_000_000)

    def use(number: int) -> None:
        client, key = Client(), b"large:%d" % (number % 50)
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            try:
                client.store({key: value})
                client.require(key, value)
                return
            except Refused:  # this load may overload the node, but it must not end the proxy
                if time.monotonic() > deadline:
                    raise

    with tempfile.TemporaryDirectory(dir="target/container") as data:
        serve = ["bin/ringleader", "serve", "-l", "127.0.0.1", "-p", str(NODE_PORT), "-m", "512", "--allow-proxies", "--data", data]
        # The node ends when its input closes, even if this program is killed.
        with subprocess.Popen([*serve, "--exit-with-parent"], stdin=subprocess.PIPE), ThreadPoolExecutor(CLIENTS) as clients:
            await_service()
            list(clients.map(use, range(CLIENTS)))


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["overfill", size]:
            overfill(int(size))
        case ["sessions"]:
            sessions()
        case ["large-values"]:
            large_values()
        case _:
            sys.exit(__doc__)
