#!/usr/bin/python3
"""Lets Django with cachalot and Symfony Cache write ten times as much as a cluster of 20 MiB holds, beside sessions and locks.

Halfway through, a node is killed with SIGKILL, and later it is started again. The exit code is 1 if a site gets an error, if a
session or lock is lost, or if the cache does not work at the end.

A site reads lines "page NUMBER BYTES", "keep NAME" and "check NAME". It answers "hit", "miss", "kept", "lost" or "error ...".
"""
import collections
import itertools
import sys
import threading
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parent / "failover"))
from clients import Client, copy, debian  # noqa: E402
from run import PORT, SCRIPTS, WORK, Cluster, Process, stats  # noqa: E402

MIB = 1 << 20
MEMORY_BYTES = 20 * MIB
BYTES_OF_SITE = 5 * MEMORY_BYTES
PAGE_SIZES = [2_000] * 20 + [30_000] * 15 + [200_000] * 4 + [900_000]
PAGES_PER_SESSION = 10
RECENT_PAGES = 10
SETTINGS = f'[limits]\nmemory_bytes = {MEMORY_BYTES}\n[cache]\nprefixes = ["queries:", "pages:"]\n'
SITES = [
    Client("Django with cachalot", "django_site.py", debian("python3-django-cachalot")),
    Client("Symfony Cache", "symfony_site.php", debian("php-symfony-cache")),
]


class Visits:
    """The requests to one site, which is connected to one node."""

    def __init__(self, site: Client, node: int) -> None:
        self.log = open(WORK / f"{site.file_name()}.log", "w")
        self.process = Process(site, f"127.0.1.{node}", self.log)
        self.names: list[str] = []
        self.prefix = site.file_name()
        self.pages = 0
        self.cached_bytes = 0
        self.errors = 0
        self.thread = threading.Thread(target=self.browse, daemon=True)

    def ask(self, command: str) -> str:
        answer = self.process.ask(command)
        if answer.startswith("error"):
            self.errors += 1
            print(f"{command}: {answer}", file=self.log, flush=True)
        return answer

    def page(self, size: int) -> str:
        self.pages += 1
        self.cached_bytes += size
        self.ask(f"page {self.pages} {size}")
        return f"page {self.pages} {size}"

    def browse(self) -> None:
        for size in itertools.takewhile(lambda _: self.cached_bytes < BYTES_OF_SITE, itertools.cycle(PAGE_SIZES)):
            if self.pages % PAGES_PER_SESSION == 0:
                self.names.append(f"{self.prefix}{self.pages}")
                self.ask(f"keep {self.names[-1]}")
            self.page(size)

    def hits(self) -> int:
        return sum(self.ask(self.page(PAGE_SIZES[0])) == "hit" for _ in range(RECENT_PAGES))

    def kept(self) -> int:
        return collections.Counter(self.ask(f"check {name}") for name in self.names)["kept"]


def await_share(all_visits: list[Visits], share: float) -> None:
    while sum(visits.cached_bytes for visits in all_visits) < share * len(all_visits) * BYTES_OF_SITE:
        time.sleep(0.01)


def show(cluster: Cluster, all_visits: list[Visits]) -> bool:
    """Prints the table, and returns whether all is well."""
    for visits in all_visits:
        visits.thread.start()
    await_share(all_visits, 0.5)
    cluster.kill(1)
    await_share(all_visits, 0.75)
    cluster.start(1)
    for visits in all_visits:
        visits.thread.join()
    cluster.await_node(1)
    print("| site | pages | MiB cached | errors | sessions and locks kept | new pages that are hits |")
    print("| --- | --- | --- | --- | --- | --- |")
    is_well = True
    for site, visits in zip(SITES, all_visits):
        hits, kept = visits.hits(), visits.kept()
        name = f"{site.name} {site.find_version(SCRIPTS).partition('+')[0]}"
        print(f"| {name} | {visits.pages} | {visits.cached_bytes // MIB} | {visits.errors} |", end="")
        print(f" {kept} of {len(visits.names)} | {hits} of {RECENT_PAGES} |")
        is_well &= visits.errors == 0 and kept == len(visits.names) and hits == RECENT_PAGES
    found = stats(2)
    print(f"\nNode 2 holds {int(found['bytes']) / MIB:.1f} MiB, and has evicted {found['evictions']} items.")
    return is_well


def main() -> None:
    copy(HERE.iterdir(), SCRIPTS, PORT)
    for site in SITES:
        if not site.find_version(SCRIPTS):
            sys.exit(f"{site.name} is not installed. As root, this command tries to install it.")
    cluster = Cluster(SETTINGS)
    all_visits = []
    try:
        for node in (2, 3):
            cluster.await_node(node)
        all_visits = [Visits(site, node) for site, node in zip(SITES, (2, 3))]
        if not show(cluster, all_visits):
            sys.exit(f"A site has noticed something; see the logs in {WORK}.")
    finally:
        for visits in all_visits:
            visits.process.stop()
        cluster.stop()


if __name__ == "__main__":
    main()
