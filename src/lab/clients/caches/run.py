#!/usr/bin/python3
"""Runs the recipes of docs/clients.md: four frameworks write ten times as many pages as a cluster of 20 MiB holds.

Beside the pages, they keep sessions, locks and rate limits. Meanwhile each of them clears its cache, a backup is made, and a node
is killed with SIGKILL and started again. The exit code is 1 if a site gets an error, if a session, lock or limit is lost or is
missing in the backup, if a page survives the clearing, or if the cache does not work at the end.

A site reads lines "page NUMBER BYTES", "clear", "keep NAME" and "check NAME". It answers "hit", "miss", "cleared", "kept", "lost"
or "error ...".
"""
import collections
import itertools
import subprocess
import sys
import threading
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parent / "failover"))
from clients import ROOT, SCRIPTS, WORK, Client, copy, debian  # noqa: E402
from cluster import PORT, Cluster, stats  # noqa: E402
from process import Process  # noqa: E402

MIB = 1 << 20
MEMORY_BYTES = 20 * MIB
BYTES_OF_SITE = 10 * MEMORY_BYTES // 4
PAGE_SIZES = [2_000] * 20 + [30_000] * 15 + [200_000] * 4 + [900_000]
PAGES_PER_SESSION = 10
RECENT_PAGES = 10
PAGES_PER_CLEARING = 700
SETTINGS = f"""flush_only_caches = true
[limits]
memory_bytes = {MEMORY_BYTES}
[cache]
prefixes = ["pages:", "app:"]
keep = [
  "app:_session_id:", "app:rate-limit:", "app:rack::attack:", "app:lock:",
  # Laravel's locks for commands and jobs
  "pages:framework/", "pages:laravel_unique_job:", "pages:laravel_debounced_job:", "pages:laravel-queue-overlap:",
  # Laravel's paused queues, paused scheduler and maintenance mode
  "pages:illuminate:queue", "pages:illuminate:schedule:", "pages:illuminate:foundation:down",
]
"""
SITES = [
    Client("Django", "django_site.py", debian("python3-django")),
    Client("Laravel", "laravel_site.php", debian("php-illuminate-session")),
    Client("Rails", "rails_site.rb", debian("ruby-actionpack")),
    Client("Symfony", "symfony_site.php", debian("php-symfony-rate-limiter")),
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
        self.survivors = 0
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
                self.ask(f"keep {self.prefix}-{self.pages}-")
                self.names.append(f"{self.prefix}-{self.pages}-")
            if self.pages % PAGES_PER_CLEARING == PAGES_PER_CLEARING - 1:
                self.clear()
            self.page(size)

    def clear(self) -> None:
        pages = [self.page(PAGE_SIZES[0]) for _ in range(RECENT_PAGES)]
        self.ask("clear")
        self.survivors += sum(self.ask(page) == "hit" for page in pages)

    def hits(self) -> int:
        return sum(self.ask(self.page(PAGE_SIZES[0])) == "hit" for _ in range(RECENT_PAGES))

    def kept(self) -> int:
        return collections.Counter(self.ask(f"check {name}") for name in self.names)["kept"]


def await_share(all_visits: list[Visits], share: float) -> None:
    while sum(visits.cached_bytes for visits in all_visits) < share * len(all_visits) * BYTES_OF_SITE:
        time.sleep(0.01)


def back_up(cluster: Cluster, all_visits: list[Visits]) -> bool:
    """Makes a backup, and returns whether it has the lock of every name that was kept before."""
    names = [name for visits in all_visits for name in visits.names]
    file = WORK / "data/backup"
    subprocess.run([ROOT / "bin/ringleader", "backup", "--config", cluster.config, "--out", file], check=True)
    content = file.read_bytes()
    found = sum(name.encode() in content for name in names)
    print(f"The backup has {found} of {len(names)} locks.\n")
    return found == len(names)


def show(cluster: Cluster, all_visits: list[Visits]) -> bool:
    """Prints the table, and returns whether all is well."""
    for visits in all_visits:
        visits.thread.start()
    await_share(all_visits, 0.15)
    is_well = back_up(cluster, all_visits)
    await_share(all_visits, 0.5)
    cluster.kill(1)
    await_share(all_visits, 0.75)
    cluster.start(1)
    for visits in all_visits:
        visits.thread.join()
    cluster.await_node(1)
    print("| site | pages | MiB cached | errors | sessions, locks and limits kept | new pages that are hits | old pages after clearing |")
    print("| --- | --- | --- | --- | --- | --- | --- |")
    for site, visits in zip(SITES, all_visits):
        visits.clear()
        hits, kept = visits.hits(), visits.kept()
        name = f"{site.name} {site.find_version(SCRIPTS).partition('+')[0]}"
        print(f"| {name} | {visits.pages} | {visits.cached_bytes // MIB} | {visits.errors} |", end="")
        print(f" {kept} of {len(visits.names)} | {hits} of {RECENT_PAGES} | {visits.survivors} |")
        is_well &= visits.errors + visits.survivors == 0 and kept == len(visits.names) and hits == RECENT_PAGES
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
        all_visits = [Visits(site, node) for site, node in zip(SITES, (2, 3, 2, 3))]
        if not show(cluster, all_visits):
            sys.exit(f"A site has noticed something; see the logs in {WORK}.")
    finally:
        for visits in all_visits:
            visits.process.stop()
        cluster.stop()


if __name__ == "__main__":
    main()
