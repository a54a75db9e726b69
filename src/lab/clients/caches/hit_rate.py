#!/usr/bin/python3
"""Compares the hit rates of memcached and of three nodes that hold as many items, on zipfian keys for three times as many items.

The client gets keys, and sets those that were missing. It uses the three nodes in turn, so followers answer most gets. The exit
code is 1 if Ringleader is more than 3 points behind.
"""
import itertools
import random
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "failover"))
from pymemcache.client.base import Client  # noqa: E402
from run import PORT, Cluster, stats  # noqa: E402

MEMCACHED_MIB = 12
VALUE = b"v" * 1_000
ITEM_BYTES = len("page:0000000") + len(VALUE) + 96
SPARE_SHARE = 1 / 32  # a full cache leaves so much memory free
EXPONENTS = (0.99, 0.7)
KEYS_AT_ONCE = 50
GETS_PER_ITEM = 24  # only the second half counts
POINTS_BEHIND_MAX = 3


def connect(node: int) -> Client:
    return Client((f"127.0.1.{node}", PORT), default_noreply=False, no_delay=True, timeout=30)


def hit_percent(clients: list[Client], items: int, exponent: float) -> float:
    clients[0].flush_all()
    weights = list(itertools.accumulate(rank**-exponent for rank in range(1, 3 * items + 1)))
    keys = [f"page:{rank:07}" for rank in range(3 * items)]
    choices = random.Random(1)
    rounds = GETS_PER_ITEM * items // KEYS_AT_ONCE
    hits = []
    for client in itertools.islice(itertools.cycle(clients), rounds):
        wanted = choices.choices(keys, cum_weights=weights, k=KEYS_AT_ONCE)
        found = client.get_many(wanted)
        hits.append(sum(key in found for key in wanted) / KEYS_AT_ONCE)
        if client.set_many({key: VALUE for key in wanted if key not in found}):
            sys.exit("A set was refused.")
    return 100 * sum(hits[rounds // 2 :]) / (rounds - rounds // 2)


def of_memcached() -> tuple[int, list[float]]:
    """Returns how many items memcached holds, and its hit rates."""
    process = subprocess.Popen(["memcached", "-u", "nobody", "-l", "127.0.1.1", "-p", str(PORT), "-m", str(MEMCACHED_MIB)])
    try:
        time.sleep(1)
        client = connect(1)
        for first in range(0, 2 * MEMCACHED_MIB * 1_000, KEYS_AT_ONCE):
            client.set_many({f"page:{rank:07}": VALUE for rank in range(first, first + KEYS_AT_ONCE)})
        items = int(stats(1)["curr_items"])
        return items, [hit_percent([client], items, exponent) for exponent in EXPONENTS]
    finally:
        process.kill()
        process.wait()


def main() -> None:
    items, theirs = of_memcached()
    memory_bytes = int(items * ITEM_BYTES * (1 + SPARE_SHARE))
    cluster = Cluster(f'[limits]\nmemory_bytes = {memory_bytes}\n[cache]\nprefixes = ["page:"]\n')
    is_behind = False
    try:
        for node in (2, 3):
            cluster.await_node(node)
        print("| exponent | items in memcached | hits | items in Ringleader | hits |\n| --- | --- | --- | --- | --- |")
        for exponent, their_percent in zip(EXPONENTS, theirs):
            percent = hit_percent([connect(node) for node in (1, 2, 3)], items, exponent)
            print(f"| {exponent} | {items} | {their_percent:.1f} % | {stats(1)['curr_items']} | {percent:.1f} % |", flush=True)
            is_behind |= percent < their_percent - POINTS_BEHIND_MAX
    finally:
        cluster.stop()
    sys.exit(is_behind)


if __name__ == "__main__":
    main()
