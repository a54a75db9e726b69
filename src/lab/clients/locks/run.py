#!/usr/bin/python3
"""Shows whether lock libraries keep their locks while servers are killed: first with memcached, then with Ringleader behind each front end.

For each library, a holder takes 20 locks. Then servers are killed and started again, while a rival keeps asking for the same
locks. At the end, the holder releases its locks, and the rival must get them. The exit code is 1 unless Ringleader passes.

A program of a library reads lines "lock NAME" and "release NAME", and answers "taken", "busy", "released" or "error ...".
"""
import argparse
import subprocess
import sys
import threading
import time
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parent / "failover"))
from clients import ENVIRONMENT, JARS, ROOT, SCRIPTS, SID, WORK, Client, copy, debian, jar, share_with_sid  # noqa: E402
from cluster import FRONT_ENDS, PORT, Cluster, front_end  # noqa: E402
from process import Process  # noqa: E402

LOCKS = 20
PAUSE_SECONDS = 0.05
DEAD_SECONDS, BACK_SECONDS = 2, 3
PATIENCE_SECONDS = 40  # spymemcached waits up to 30 s before it connects again
LIBRARIES = [
    Client("ShedLock", "ShedLockHolder.java", jar("shedlock-provider-memcached-spy")),
    *Client("Symfony Lock", "symfony_holder.php", debian("php-symfony-lock")).releases(SID),
    Client("tooz", "tooz_holder.py", debian("python3-tooz")),
]


@dataclass
class Result:
    taken_twice: int  # locks that the rival got while the holder had them
    attempts: int  # of the rival
    passed_on: int  # locks that the rival got after the holder had released them


class Contest:
    """A holder and a rival that use one library."""

    def __init__(self, library, server):
        self.log = open(WORK / f"{library.log_name()}-{server}.log", "w")
        self.holder, self.rival = (Process(library, "", self.log) for _ in range(2))
        self.names = [f"{library.log_name()}{number}" for number in range(LOCKS)]
        self.taken_twice = set()
        self.attempts = 0
        self.ends = threading.Event()
        self.asking = threading.Thread(target=self.keep_asking, daemon=True)

    def begin(self):
        for name in self.names:
            answer = self.holder.ask(f"lock {name}")
            if answer != "taken":
                sys.exit(f"The holder did not get the free lock {name}: {answer}. See {self.log.name}.")
        self.asking.start()

    def keep_asking(self):
        while not self.ends.wait(PAUSE_SECONDS):
            self.ask(self.names[self.attempts % LOCKS])

    def ask(self, name):
        self.attempts += 1
        if self.rival.ask(f"lock {name}") == "taken":
            self.taken_twice.add(name)

    def await_connection(self, process, role):
        """Libraries answer "busy" when they have no connection. A free lock shows that the connection is back."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while process.ask(f"lock {self.names[0]}-{role}-{time.monotonic_ns()}") != "taken":
            if time.monotonic() > deadline:
                sys.exit(f"The {role} gets no free lock any more. See {self.log.name}.")
            time.sleep(PAUSE_SECONDS)

    def end(self):
        self.ends.set()
        self.asking.join()
        self.await_connection(self.rival, "rival")
        for name in self.names:
            self.ask(name)
        self.await_connection(self.holder, "holder")
        passed_on = 0
        for name in set(self.names) - self.taken_twice:
            self.holder.ask(f"release {name}")
            passed_on += self.rival.ask(f"lock {name}") == "taken"
        return Result(len(self.taken_twice), self.attempts, passed_on)

    def stop(self):
        self.ends.set()
        self.holder.stop()
        self.rival.stop()


def contested(server, kill):
    """The result of each library, if servers are killed by this function."""
    contests = [Contest(library, server) for library in LIBRARIES]
    try:
        for contest in contests:
            contest.begin()
        kill()
        return [contest.end() for contest in contests]
    finally:
        for contest in contests:
            contest.stop()


def with_memcached():
    command = ["memcached", "-u", "nobody", "-l", "127.0.0.1", "-p", str(PORT)]
    processes = [subprocess.Popen(command)]

    def kill():
        processes[0].kill()
        processes[0].wait()
        time.sleep(DEAD_SECONDS)
        processes[0] = subprocess.Popen(command)
        time.sleep(BACK_SECONDS)

    try:
        time.sleep(1)
        return contested("memcached", kill)
    finally:
        processes[0].kill()
        processes[0].wait()


def with_ringleader(front):
    cluster = Cluster()

    def kill():
        for nodes in ([1], [2], [3], [1, 2, 3]):
            for node in nodes:
                cluster.kill(node)
            time.sleep(DEAD_SECONDS)
            for node in nodes:
                cluster.start(node)
            for node in nodes:
                cluster.await_node(node)
            time.sleep(BACK_SECONDS)

    try:
        with front_end(front):
            time.sleep(BACK_SECONDS)
            return contested(front, kill)
    finally:
        cluster.stop()


def main():
    argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    copy([*HERE.iterdir(), ROOT / "deploy/haproxy.cfg"], SCRIPTS, PORT)
    share_with_sid(SCRIPTS)
    missing = [library for library in LIBRARIES if not library.find_version(SCRIPTS)]
    for library in missing:
        print(f"{library.name} is left out, because it is not installed. As root, this command tries to install it.", file=sys.stderr)
        LIBRARIES.remove(library)
    if not LIBRARIES:
        sys.exit("Too few libraries are installed.")
    versions = [library.find_version(SCRIPTS).partition("+")[0] for library in LIBRARIES]
    if any(library.name == "ShedLock" for library in LIBRARIES):
        subprocess.run(f"javac -proc:none -d . -cp '{JARS}' *.java", shell=True, cwd=SCRIPTS, env=ENVIRONMENT, check=True)
    before, now = with_memcached(), {front: with_ringleader(front) for front in FRONT_ENDS}
    table = "| library | memcached: locks with two holders | Ringleader: locks with two holders | attempts of the rival |"
    table += " free after the release |\n| --- | --- | --- | --- | --- |\n"
    for front, results in now.items():
        for library, version, theirs, ours in zip(LIBRARIES, versions, before, results):
            table += f"| {library.name} {version}, {front} | {theirs.taken_twice} of {LOCKS} | {ours.taken_twice} of {LOCKS} |"
            table += f" {ours.attempts} | {ours.passed_on} of {LOCKS} |\n"
    print(table, end="")
    sys.exit(any(ours.taken_twice or ours.passed_on < LOCKS for ours in sum(now.values(), [])))


if __name__ == "__main__":
    main()
