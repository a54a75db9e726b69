#!/usr/bin/python3 -u
"""Increments 64 counters through the sidecar, about ten times a second. Prints the time, ok, error or wrong, and the reply."""
import io
import itertools
import os
import signal
import socket
import time

possible: dict[str, range] = {}  # the values that each counter may have
keys = itertools.cycle(f"{os.environ['HOSTNAME']}:{number}" for number in range(64))


def ask(link: io.BufferedRWPair, text: str) -> str:
    link.write(text.encode() + b"\r\n")
    link.flush()
    reply = link.readline().decode().strip()
    if not reply or "ERROR" in reply:
        raise OSError(reply or "closed")
    return reply


def increment(link: io.BufferedRWPair, key: str) -> None:
    if key not in possible:
        ask(link, f"add {key} 0 0 1\r\n0")
    before = possible.get(key, range(1))
    possible[key] = range(before.start, before.stop + 1)
    reply = ask(link, f"incr {key} 1")
    is_right = reply.isdigit() and int(reply) - 1 in before
    print(f"{time.time():.1f} {'ok' if is_right else 'wrong'} {reply}")
    if is_right:
        possible[key] = range(int(reply), int(reply) + 1)


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
while True:
    try:
        with socket.create_connection(("127.0.0.1", 11211), 12) as connection, connection.makefile("rwb") as stream:
            if login := os.environ.get("LOGIN"):
                ask(stream, f"set login 0 0 {len(login)}\r\n{login}")
            for each in keys:
                increment(stream, each)
                time.sleep(0.1)
    except OSError as problem:
        print(f"{time.time():.1f} error {problem}")
        time.sleep(1)
