#!/usr/bin/python3
"""Disturbs each of three nodes and the proxy while client libraries and frameworks work, and counts the wrong results.

All clients work at the same time, in each round of rounds.py. The exit code is 1 if a client has a wrong result that
the manual does not admit, or hardly works.

PORT: clients' port of the nodes (21431); their peers have the next one.
"""
import argparse
import collections
import contextlib
import dataclasses
import os
import queue
import random
import re
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
import page  # noqa: E402
from clients import CLIENTS, IDLE_SECONDS, SCRIPTS, USES, WORK, Client, prepare  # noqa: E402
from cluster import PORT, Cluster, FrontEnd, create_counters, front_end, read_all  # noqa: E402
from faults import DEAF_SECONDS, Faults, enter_own_network  # noqa: E402
from process import LONGEST_WAIT_SECONDS, Process  # noqa: E402
from rounds import ROUNDS, Round  # noqa: E402
from users import SESSIONS_OF_BROWSER, WRONG_RESULTS, Browser, Incrementer, Locker, Setter, User, Visitor, number  # noqa: E402

THREADS = 4
LONGEST_PAUSE_SECONDS = 0.3
# More clients pause longer, because they share the processors with the nodes. Even then, each thread sends while a node is deaf.
CLIENTS_AT_FULL_SPEED = 25
REST_SECONDS = IDLE_SECONDS + 3  # also two timeouts: a library may send an old command when it has been idle for one
LEAST_KEYS_OF_USER = 10
# The proxy gets the default. Behind HAProxy, a fault must hit many writes, and a partition has only a few batches in flight.
PARTITIONS = {"proxy": 16, "haproxy": 64}
HEADER = "| client | version | sessions | sets | locks | counters | failed | longest wait, s | wrong |"


class Trial:
    """One client in one round. As in a web server, any free process of the client executes the next command."""

    def __init__(self, client: Client, setup: Round, front: FrontEnd) -> None:
        self.front = front
        self.setup = setup
        self.client = client
        self.name = f"t{CLIENTS.index(client)}"
        self.log = open(WORK / f"{client.log_name()}-{setup.name}.log", "w")
        self.processes = [Process(client, setup.settings, self.log) for _ in range(THREADS)]
        self.free: queue.Queue[Process] = queue.Queue()
        self.lock = threading.Lock()
        self.operations = self.failed = 0
        self.longest_seconds = 0.0
        kinds: list[type[User]] = [kind for kind in (Browser, Browser, Setter, Setter, Locker, Incrementer) if kind.use in client.uses]
        if client.settings:
            kinds = [Visitor, Visitor]
        elif len(client.uses) == 1:
            kinds = kinds[:1] * THREADS
        self.users = [kind(f"{self.name}u{index}", self.ask) for index, kind in enumerate(kinds)]

    def ask(self, command: str, expected: str = "ok") -> str:
        process = self.free.get()
        begin = time.monotonic()
        answer = process.ask(command)
        seconds = time.monotonic() - begin
        self.free.put(process)
        # While the proxy is away, a command may fail, also by a refusal or a miss. But the command must not hang.
        if begin < self.front.serves_since + self.setup.reconnect_seconds(self.client) and seconds < LONGEST_WAIT_SECONDS:
            return answer if answer.startswith(("ok", "value")) else "error no proxy"
        has_failed = not answer.startswith(expected)
        with self.lock:
            self.operations += 1
            self.failed += has_failed
            self.longest_seconds = max(self.longest_seconds, seconds)
            if has_failed or seconds > 1:
                print(f"{time.strftime('%X')} after {seconds:.1f} s: {command}: {answer}", file=self.log, flush=True)
        return answer

    def unjudged_command(self) -> str:
        key = f"{self.name}n{time.monotonic_ns()}"
        return f"incr {key}" if self.client.settings else f"set {key} v0" if "sets" in self.client.uses else "visit none"

    def warm_up(self) -> None:
        """Creates the counters, and waits until each process has a connection."""
        for user in self.users:
            if type(user) is Incrementer:
                create_counters([f"{self.client.prefix}{key}" for key in user.counters])
        for process in self.processes:
            for _ in range(20):
                if process.ask(self.unjudged_command()).startswith(("ok", "value")):
                    break
                time.sleep(0.25)
            self.free.put(process)

    def work(self, thread: int, longest_pause_seconds: float, ends: threading.Event) -> None:
        while not ends.wait(random.uniform(0, longest_pause_seconds)):
            user = self.users[thread % len(self.users)]
            # A machine that is out of service gets no visitors. Other commands go on, so that the library notices the missing proxy.
            if user.use == "sessions" and time.monotonic() < self.front.serves_since:
                self.ask(self.unjudged_command(), "")
            else:
                user.step()
            if self.front.is_away:
                ends.wait(longest_pause_seconds)  # errors take much processor time, which the next proxy needs

    def resume(self) -> None:
        """Uses each idle connection again, visits each session twice, and judges again."""
        for user in self.users:
            for _ in range(2 * SESSIONS_OF_BROWSER):
                user.step()
        self.judge()

    def stored(self, keys: list[str]) -> list[str]:
        if self.client.prefix is not None:
            values = read_all([self.client.prefix + key for key in keys])
            return [values.get(self.client.prefix + key, "") for key in keys]
        inspector = Process(self.client, "inspector", self.log)
        try:
            return [inspector.ask(f"get {key}") for key in keys]
        finally:
            inspector.stop()

    def judge(self) -> None:
        for user in self.users:
            keys = [] if isinstance(user, Browser) else list(user.acknowledged)
            for key, value in zip(keys, self.stored(keys)):
                user.judge(key, number(value))

    def close(self) -> None:
        for process in self.processes:
            process.stop()
        for user in self.users:
            self.log.writelines(f"{result}: {key}\n" for result, key in user.wrong)
        self.log.close()

    def wrong(self, *uses: str) -> collections.Counter[str]:
        counts: collections.Counter[str] = collections.Counter()
        for user in self.users:
            if user.use in uses:
                for (result, _), count in user.wrong.items():
                    counts[result] += count
        if self.setup.front == "proxy" and self.failed and set(uses) & set(self.client.uses):
            counts["failed"] = self.failed
        return counts

    def has_worked(self, use: str) -> bool:
        """A client whose commands all fail has no wrong results, but must not pass."""
        return all(sum(map(bool, user.acknowledged.values())) >= LEAST_KEYS_OF_USER for user in self.users if user.use == use)

    def passes(self) -> bool:
        return all(self.has_worked(use) and set(self.wrong(use)) <= self.setup.admitted(self.client).get(use, set()) for use in USES)

    def verdict(self, use: str) -> str:
        if use not in self.client.uses:
            return "-"
        flaws = set(self.wrong(use)) | self.setup.admitted(self.client).get(use, set())
        if flaws - {"refused"} or not self.has_worked(use):
            return "**no**"
        return "token" if flaws else "yes"

    def page_verdict(self) -> str:
        if any(self.verdict(use) != "yes" for use in self.client.uses):
            return "**no**"
        seconds = self.setup.reconnect_seconds(self.client)
        return f"within {seconds} s" if seconds else "yes"

    def summary(self) -> str:
        wrong = self.wrong(*USES)
        return ", ".join(f"{wrong[result]} {result}" for result in WRONG_RESULTS if wrong[result]) or "0"


def try_together(clients: list[Client], setup: Round, reads: str, has_own_network: bool) -> list[Trial]:
    with contextlib.ExitStack() as running:
        cluster = Cluster(f'reads = "{reads}"\n', PARTITIONS[setup.front])
        running.callback(cluster.stop)
        for node in (2, 3):
            cluster.await_node(node)
        front = running.enter_context(front_end(setup.front))
        trials = []
        for client in clients:
            trials.append(running.enter_context(contextlib.closing(Trial(client, setup, front))))
            trials[-1].warm_up()
        ends = threading.Event()
        pause_seconds = min(DEAF_SECONDS, LONGEST_PAUSE_SECONDS * max(1, len(clients) / CLIENTS_AT_FULL_SPEED))
        jobs = [(trial, thread) for trial in trials for thread in range(max(THREADS, len(trial.users)))]
        with ThreadPoolExecutor(len(jobs)) as threads:
            workers = [threads.submit(trial.work, thread, pause_seconds, ends) for trial, thread in jobs]
            try:
                Faults(cluster, front, has_own_network).inject(setup.faults)
            finally:
                ends.set()
        for worker in workers:
            worker.result()
        for rest_seconds in (0, REST_SECONDS):
            time.sleep(rest_seconds)
            for trial in trials:
                trial.judge()
        with ThreadPoolExecutor(THREADS) as threads:
            list(threads.map(Trial.resume, trials))
    return trials


def row(version: str, trial: Trial) -> str:
    cells = [trial.client.name, version, *map(trial.verdict, USES)]
    cells += [f"{trial.failed} of {trial.operations}", f"{trial.longest_seconds:.1f}", trial.summary()]
    return f"| {' | '.join(cells)} |"


def write_verdicts(column: str, trials: list[Trial], versions: dict[str, str]) -> None:
    """All releases of a client share a row. If their verdicts differ, the cell has one verdict for each release."""
    for name in {trial.client.name for trial in trials}:
        releases = [trial for trial in trials if trial.client.name == name]
        verdicts = [trial.page_verdict() for trial in releases]
        page.write_cell(name, "versions", ", ".join(versions[trial.client.log_name()] for trial in releases))
        page.write_cell(name, column, ", ".join(verdicts) if len(set(verdicts)) > 1 else verdicts[0])


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("--only", default="", metavar="REGEX", help="clients whose names have this in them")
    arguments.add_argument("--rounds", default="", metavar="REGEX", help=f"some of: {', '.join(each.name for each in ROUNDS)}")
    arguments.add_argument("--reads", default="index", choices=("index", "local", "lease"), help="cluster.reads of the nodes")
    arguments.add_argument("--timeouts", action="store_true", help="give the clients their timeout of 6 s instead of their defaults")
    arguments.add_argument("--write", action="store_true", help="put the settings and the verdicts into the manual")
    options = arguments.parse_args()
    rounds = [each for each in ROUNDS if re.search(options.rounds, each.name)]
    if not rounds:
        arguments.error(f"No round matches '{options.rounds}'. The rounds are: {', '.join(each.name for each in ROUNDS)}.")
    if options.write and (options.timeouts or options.reads != "index"):
        arguments.error("The manual shows the verdicts without --timeouts and --reads, so leave out these options or --write.")
    if options.timeouts:
        rounds = [dataclasses.replace(each, settings="timeout") if each.settings == "defaults" else each for each in rounds]
    os.environ["PATH"] += ":/usr/sbin"  # for nft and haproxy
    prepare(SCRIPTS, PORT)
    chosen = [client for client in CLIENTS if re.search(options.only, client.name)]
    versions = {client.log_name(): client.find_version(SCRIPTS).partition("+")[0] for client in chosen}
    for name, version in versions.items():
        if not version:
            print(f"{name} is left out, because it is not installed. As root, this command tries to install it.")
    clients = [client for client in chosen if versions[client.log_name()]]
    if not clients:
        names = dict.fromkeys(client.name for client in CLIENTS)
        sys.exit(f"No installed client matches '{options.only}'. The clients are: {', '.join(names)}.")
    has_own_network = enter_own_network()
    if not has_own_network:
        print("No node is cut off, and kills hit fewer writes: the full test needs nftables, iproute2 and a network namespace.")
    if options.write:
        page.write_settings()
    failures = []
    for setup in rounds:
        taken = [client for client in clients if setup.takes(client)]
        if not taken:
            continue
        print(f"\nRound {setup.name}, with the clients' {setup.settings}:", flush=True)
        trials = try_together(taken, setup, options.reads, has_own_network)
        print("", HEADER, re.sub(r"[^|]+", " --- ", HEADER), *(row(versions[each.client.log_name()], each) for each in trials), sep="\n")
        failures += [f"{trial.client.log_name()} in {setup.name}" for trial in trials if not trial.passes()]
        if options.write and setup.column:
            write_verdicts(setup.column, trials, versions)
    if failures:
        sys.exit(f"These clients have wrong results, or hardly work: {', '.join(failures)}. See their logs in {WORK}.")


if __name__ == "__main__":
    main()
