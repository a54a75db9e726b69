#!/usr/bin/python3
"""Compares the hit rates of memcached and of a node with the same -m, for keys of three times as many items as fit.

The client gets keys, and sets those that were missing. The last row uses three nodes in turn, so followers answer most gets. The
exit code is 1 if Ringleader is more than a point behind.
"""
import contextlib
import itertools
import random
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "failover"))
from clients import ROOT, WORK  # noqa: E402
from cluster import PORT, Cluster  # noqa: E402
from pymemcache.client.base import Client  # noqa: E402

MIB = 17
KEYS_AT_ONCE = 100
GETS_PER_ITEM = 16  # only the second half counts
POINTS_BEHIND_MAX = 1
MIXED_SIZES = [400] * 60 + [3_000] * 30 + [20_000] * 9 + [200_000]


@dataclass
class Load:
    name: str
    exponent: float
    sizes: list[int]
    # from the popularity of a key, the number of the get, and the number of items that fit
    key: Callable[[int, int, int], int] = lambda rank, get, items: rank
    nodes: int = 1


LOADS = [
    Load("zipf 0.99", 0.99, [1_000]),
    Load("zipf 0.7", 0.7, [1_000]),
    Load("zipf 0.7, values of 300 bytes", 0.7, [300]),
    Load("flat", 0, [1_000]),
    Load("zipf 0.9, a quarter scans", 0.9, [1_000], lambda rank, get, items: 3 * items + get if get // items % 4 == 2 else rank),
    Load("zipf 0.9, popular keys shift", 0.9, [1_000], lambda rank, get, items: rank + get // (4 * items) * 3 * items),
    Load("zipf 0.9, 400 bytes to 200 KB", 0.9, MIXED_SIZES),
    Load("zipf 0.7, three nodes", 0.7, [1_000], nodes=3),
]


def connect(node: int) -> Client:
    return Client((f"127.0.1.{node}", PORT), default_noreply=False, no_delay=True, timeout=30)


def hit_percents(clients: list[Client], load: Load) -> tuple[float, float]:
    """Returns the share of the gets that hit, and of their bytes."""
    items = (MIB << 20) * len(load.sizes) // sum(size + 100 for size in load.sizes)
    weights = list(itertools.accumulate(rank**-load.exponent for rank in range(1, 3 * items + 1)))
    choices = random.Random(1)
    values = [b"v" * size for size in choices.choices(load.sizes, k=9_973)]
    gets = max(GETS_PER_ITEM * items, 100_000)
    hits = hit_bytes = count = count_bytes = 0
    for first, client in zip(range(0, gets, KEYS_AT_ONCE), itertools.cycle(clients)):
        ranks = choices.choices(range(3 * items), cum_weights=weights, k=KEYS_AT_ONCE)
        numbers = [load.key(rank, first + at, items) for at, rank in enumerate(ranks)]
        wanted = [(f"page:{number:07}", values[number % len(values)]) for number in numbers]
        found = client.get_many([key for key, _ in wanted])
        if client.set_many({key: value for key, value in wanted if key not in found}):
            sys.exit("A set was refused.")
        for key, value in wanted if first >= gets // 2 else []:
            hits, hit_bytes = hits + (key in found), hit_bytes + (key in found) * len(value)
            count, count_bytes = count + 1, count_bytes + len(value)
    return 100 * hits / count, 100 * hit_bytes / count_bytes


@contextlib.contextmanager
def single(*command: str | Path) -> Iterator[list[Client]]:
    shutil.rmtree(WORK / "data", ignore_errors=True)
    process = subprocess.Popen([*command, "-l", "127.0.1.1", "-p", str(PORT), "-m", str(MIB)], stderr=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    try:
        while process.poll() is None:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.1.1", PORT)) == 0:
                    break
            time.sleep(0.1)
        yield [connect(1)]
    finally:
        process.kill()
        process.wait()


@contextlib.contextmanager
def three_nodes() -> Iterator[list[Client]]:
    cluster = Cluster(f'[limits]\nmemory_bytes = {MIB << 20}\n[cache]\nprefixes = ["page:"]\n')
    try:
        for node in (2, 3):
            cluster.await_node(node)
        yield [connect(node) for node in (1, 2, 3)]
    finally:
        cluster.stop()


def main() -> None:
    is_behind = False
    print("| load | hits, memcached | Ringleader | bytes that hit, memcached | Ringleader |\n| --- | ---: | ---: | ---: | ---: |")
    for load in LOADS:
        with single("memcached", "-u", "nobody") as clients:
            theirs = hit_percents(clients, load)
        node = [ROOT / "bin/ringleader", "serve", "--cache-prefix", "page:", "--data", WORK / "data"]
        with single(*node) if load.nodes == 1 else three_nodes() as clients:
            ours = hit_percents(clients, load)
        print(f"| {load.name} | {theirs[0]:.1f} % | {ours[0]:.1f} % | {theirs[1]:.1f} % | {ours[1]:.1f} % |", flush=True)
        is_behind |= ours[0] < theirs[0] - POINTS_BEHIND_MAX
    sys.exit(is_behind)


if __name__ == "__main__":
    main()
