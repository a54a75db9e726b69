#!/usr/bin/python3
"""Runs the recipes of docs/libraries.md: four frameworks write ten times as many pages as a cluster of 20 MiB holds.

Beside the pages, they keep sessions, locks and rate limits. Meanwhile each of them clears its cache, a backup is made, and a node
is killed with SIGKILL and started again. The exit code is 1 if a site gets an error, if a session, lock or limit is lost or is
missing in the backup, if a page survives the clearing, or if the cache does not work at the end.

Then each rate limit must hold for concurrent attempts, and in a memory that is full of kept items. Locks and limits must work
for any name of a user. With the manual's whole keys, a transaction must change the items that the framework has stored.

A site reads lines "page NUMBER BYTES", "clear", "keep NAME", "check NAME", "attempt NAME", "lock NAME" and "transact NAME". The last
three names are encoded as in a URL. The site answers "hit", "miss", "cleared", "kept", "lost", "passed", "denied", "changed",
"missed", "refused" or "error ...".
"""
import collections
import contextlib
import itertools
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parent / "failover"))
from clients import CONDA, DJANGO, ROOT, SCRIPTS, SID, SOURCE, WORK, Client, copy, debian, share_with_sid, with_own_addresses  # noqa: E402
from cluster import PORT, Cluster, ask, front_end, stats  # noqa: E402
from page import recipes  # noqa: E402
from process import Process  # noqa: E402

MIB = 1 << 20
MEMORY_BYTES = 20 * MIB
BYTES_OF_SITE = 10 * MEMORY_BYTES // 4
PAGE_SIZES = [2_000] * 20 + [30_000] * 15 + [200_000] * 4 + [900_000]
PAGES_PER_SESSION = 10
RECENT_PAGES = 10
PAGES_PER_CLEARING = 700
LIMIT, ATTEMPTS, RIVALS = 3, 20, 4
ODD_NAMES = ["ann lee", "Zoë", "a\r\nb", "a\n", "a\0b", "x" * 300, "ë" * 125]
# Instances with an earlier recipe use these keys, too.
SHARED_KEYS = {"Django": [":1:lock:", ":1:logins:"], "Laravel": ["kept:", "kept:logins:"], "Rails": ["app:lock:", "app:rate-limit:"]}
SITES = [
    *Client("Django", "django_site.py", DJANGO).releases(CONDA, SID),  # only the chroot has allauth and REST framework
    *Client("Laravel", "laravel_site.php", debian("php-illuminate-session")).releases(SID),
    *Client("Rails", "rails_site.rb", debian("ruby-actionpack")).releases(SID),
    *Client("Symfony", "symfony_site.php", debian("php-symfony-rate-limiter")).releases(SID),
]


class Visits:
    """The requests to one site, which is connected to the proxy."""

    def __init__(self, site: Client) -> None:
        self.site = site
        self.title = f"{site.name} {site.find_version(SCRIPTS).partition('+')[0]}"
        self.log = open(WORK / f"{site.log_name()}.log", "w")
        self.process = Process(site, "", self.log)
        self.names: list[str] = []
        self.prefix = site.log_name()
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

    def attempt_concurrently(self) -> int:
        """Lets several processes try to log in as the same user, and returns how many attempts pass."""
        ready = threading.Barrier(RIVALS)

        def rival(number: int) -> int:
            process = Process(self.site, "", self.log)
            try:
                process.ask(f"attempt {self.prefix}-warm{number}")
                ready.wait()
                return sum(process.ask(f"attempt {self.prefix}-ann") == "passed" for _ in range(ATTEMPTS // RIVALS))
            finally:
                process.stop()

        with ThreadPoolExecutor(RIVALS) as threads:
            return sum(threads.map(rival, range(RIVALS)))

    def serves(self, name: str) -> bool:
        """Returns whether a new user of this name has a working lock and a working rate limit."""
        word = quote(self.prefix + name)
        answers = [self.ask(f"{command} {word}") for command in ["lock"] * 2 + ["attempt"] * (LIMIT + 1)]
        return answers == ["passed", "denied"] + ["passed"] * LIMIT + ["denied"]

    def keeps_valid_keys(self) -> bool:
        keys = [f"{start}{self.prefix}valid" for start in SHARED_KEYS.get(self.site.name, [])]
        return self.serves("valid") and all(ask("127.0.0.1", f"mg {key}\r\n".encode()) == b"HD\r\n" for key in keys)

    def transacts(self, name: str) -> bool:
        """Returns whether transactions change the framework's items for this name."""
        answer = self.ask(f"transact {quote(self.prefix + name)}")
        # php-memcached 3.3 accepts a key with a zero byte, so Laravel's recipe does not hash it, and the builder refuses it.
        return answer == "changed" or (answer == "refused" and "\0" in name)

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
    for visits in all_visits:
        visits.clear()
        hits, kept = visits.hits(), visits.kept()
        print(f"| {visits.title} | {visits.pages} | {visits.cached_bytes // MIB} | {visits.errors} |", end="")
        print(f" {kept} of {len(visits.names)} | {hits} of {RECENT_PAGES} | {visits.survivors} |")
        is_well &= visits.errors + visits.survivors == 0 and kept == len(visits.names) and hits == RECENT_PAGES
    found = stats(2)
    print(f"\nNode 2 holds {int(found['bytes']) / MIB:.1f} MiB, and has evicted {found['evictions']} items.")
    return is_well


def show_names(all_visits: list[Visits]) -> bool:
    """Prints the table of odd names, and returns whether all of them work."""
    print("\n| site | names that are locked out | valid keys stay as they are |\n| --- | --- | --- |")
    is_well = True
    for visits in all_visits:
        locked_out = [name[:10] for name in ODD_NAMES if not visits.serves(name)]
        keeps_keys = visits.keeps_valid_keys()
        print(f"| {visits.title} | {locked_out or 'none'} | {'yes' if keeps_keys else 'no'} |")
        is_well &= keeps_keys and not locked_out
    return is_well


def show_transactions(all_visits: list[Visits]) -> bool:
    """Prints the table of the whole keys, and returns whether transactions find all items."""
    print("\n| site | names whose items a transaction misses |\n| --- | --- |")
    is_well = True
    for visits in all_visits:
        missed = [name[:10] for name in ["valid", *ODD_NAMES] if not visits.transacts(name)]
        print(f"| {visits.title} | {missed or 'none'} |")
        is_well &= not missed
    return is_well


def fill_with_kept_items() -> None:
    keys = itertools.count()
    for size in (200_000, 10_000, 500, 1):
        refusals = 0
        while refusals < ATTEMPTS:
            answer = ask("127.0.0.1", f"set f{next(keys)} 0 0 {size}\r\n{'x' * size}\r\n".encode())
            refusals = 0 if answer == b"STORED\r\n" else refusals + 1


def show_limits(all_visits: list[Visits]) -> bool:
    """Prints the table of the rate limits, and returns whether they hold."""
    concurrent = [visits.attempt_concurrently() for visits in all_visits]
    fill_with_kept_items()
    full = [sum(visits.ask(f"attempt {visits.prefix}-full") == "passed" for _ in range(ATTEMPTS)) for visits in all_visits]
    print(f"\n| site | of {ATTEMPTS} concurrent attempts, these pass a limit of {LIMIT} | in a full memory |\n| --- | --- | --- |")
    for visits, passed, passed_when_full in zip(all_visits, concurrent, full):
        print(f"| {visits.title} | {passed} | {passed_when_full} |")
    print()
    return set(concurrent) == {LIMIT} and max(full) <= LIMIT


def try_together(sites: list[Client]) -> bool:
    with contextlib.ExitStack() as running:
        cluster = Cluster(recipes()["cluster.toml"].removeprefix("[cluster]\n") + f"[limits]\nmemory_bytes = {MEMORY_BYTES}\n")
        running.callback(cluster.stop)
        for node in (2, 3):
            cluster.await_node(node)
        running.enter_context(front_end("proxy"))
        all_visits = [Visits(site) for site in sites]
        for visits in all_visits:
            running.callback(visits.process.stop)
            if visits.ask("clear") != "cleared":
                sys.exit(f"{visits.title} does not work; see {visits.log.name}.")
        return all([show(cluster, all_visits), show_names(all_visits), show_transactions(all_visits), show_limits(all_visits)])


def main() -> None:
    copy([*HERE.iterdir(), SOURCE / "rails_settings.rb", *(ROOT / "docs/transaction").iterdir()], SCRIPTS, PORT)
    for file, text in recipes().items():
        (SCRIPTS / file).write_text(with_own_addresses(text, PORT))
    share_with_sid(SCRIPTS)
    sites = [site for site in SITES if site.find_version(SCRIPTS)]
    for site in SITES:
        if site not in sites:
            print(f"{site.log_name()} is left out, because it is not installed. As root, this command tries to install it.")
    if not sites:
        sys.exit("No framework is installed.")
    # Two releases of a framework would read each other's pages, so the current releases get a cluster of their own.
    groups = [site for site in sites if site.place], [site for site in sites if not site.place]
    if not all([try_together(group) for group in groups if group]):
        sys.exit(f"A site has noticed something; see the logs in {WORK}.")


if __name__ == "__main__":
    main()
