#!/usr/bin/python3
"""Kills one of three nodes while client libraries work, with their defaults and as docs/clients.md recommends, and brings it back.

Four processes of a client share the work of four users, who set and get keys of their own: whichever process is free does what is
next, as in a web server. The value of a key only grows, so an older one than was acknowledged shows that a write was undone.

PORT: clients' port of the nodes (21431); their peers have the next one.
"""
import argparse
import collections
import itertools
import os
import queue
import random
import re
import select
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

sys.dont_write_bytecode = True
import page  # noqa: E402
from clients import CLIENTS, prepare  # noqa: E402

ROOT = Path(__file__).resolve().parents[4]
WORK = ROOT / "target/clients/failover"
SCRIPTS = WORK / "scripts"
PORT = int(os.environ.get("PORT", "21431"))
USERS = 4
KEYS_OF_USER = 10
SESSIONS = 4
PAUSE_SECONDS = 0.01
HEALTHY_SECONDS, DEAD_SECONDS, BACK_SECONDS = 2, 6, 3
LONGEST_WAIT_SECONDS = 30
TRIALS = itertools.count(1)


class Cluster:
    """Three nodes that have the addresses 127.0.1.1 to 127.0.1.3; on the page they are 10.0.0.1 to 10.0.0.3."""

    def __init__(self, settings: str = ""):
        shutil.rmtree(WORK / "data", ignore_errors=True)
        (WORK / "data").mkdir(parents=True)
        self.config = WORK / "data/cluster.toml"
        text = '[cluster]\nname = "clients"\npartitions = 8\n' + settings
        for node in (1, 2, 3):
            text += f'[[node]]\nid = {node}\nclient = "127.0.1.{node}:{PORT}"\npeer = "127.0.1.{node}:{PORT + 1}"\n'
            text += f'data = "node{node}"\n'
        self.config.write_text(text)
        self.nodes = {}
        for node in (1, 2, 3):
            self.start(node)
        self.await_node(1)

    def start(self, node):
        with open(WORK / f"node{node}.log", "a") as log:
            command = [ROOT / "bin/ringleader", "serve", "--config", self.config, "--node", str(node)]
            self.nodes[node] = subprocess.Popen(command, stdout=log, stderr=log)

    def kill(self, node):
        self.nodes[node].send_signal(signal.SIGKILL)
        self.nodes[node].wait()

    def await_node(self, node):
        """Waits until the node serves all partitions."""
        keys = " ".join(f"probe{number}" for number in range(100))
        for _ in range(240):
            try:
                if ask(node, f"get {keys}\r\n".encode()) == b"END\r\n":
                    return
            except OSError:
                pass
            time.sleep(0.25)
        sys.exit(f"Node {node} does not serve; see {WORK}/node{node}.log.")

    def stop(self):
        for node in self.nodes.values():
            node.terminate()
        for node in self.nodes.values():
            node.wait()


def ask(node, command):
    with socket.create_connection((f"127.0.1.{node}", PORT), timeout=10) as connection:
        connection.sendall(command)
        answer = b""
        while not answer.endswith(b"\r\n"):
            piece = connection.recv(65536)
            if not piece:
                break
            answer += piece
        return answer


def stats(node: int) -> dict[str, str]:
    with socket.create_connection((f"127.0.1.{node}", PORT), timeout=10) as connection:
        connection.sendall(b"stats\r\n")
        lines = itertools.takewhile(lambda line: line.startswith("STAT "), connection.makefile())
        return {line.split()[1]: line.split()[2] for line in lines}


def number(text):
    found = re.search(r"v(\d+)", text)
    return int(found[1]) if found else None


class Process:
    """One process of a client, which is told a command and answers it."""

    def __init__(self, client, settings, log):
        self.command = client.command(settings)
        self.environment = client.environment(settings)
        self.log = log
        self.buffer = b""
        self.start()

    def start(self):
        self.process = subprocess.Popen(
            self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.log, env=self.environment, cwd=SCRIPTS
        )

    def ask(self, command):
        """The answer, or none if there is none for too long; then the process is a new one."""
        try:
            self.process.stdin.write(command.encode() + b"\n")
            self.process.stdin.flush()
            deadline = time.monotonic() + LONGEST_WAIT_SECONDS
            while b"\n" not in self.buffer:
                if not select.select([self.process.stdout], [], [], max(0, deadline - time.monotonic()))[0]:
                    break
                piece = os.read(self.process.stdout.fileno(), 65536)
                if not piece:
                    break
                self.buffer += piece
        except BrokenPipeError:
            pass
        line, end, self.buffer = self.buffer.partition(b"\n")
        if end:
            return line.decode(errors="replace")
        self.stop()
        self.buffer = b""
        self.start()
        return "error no answer"

    def stop(self):
        self.process.kill()
        self.process.wait()


class Trial:
    """What one client does with one kind of settings, and what it notices."""

    def __init__(self, client, settings):
        self.client = client
        self.keys = f"t{next(TRIALS)}"  # what another client has left is none of this one's business
        self.log = open(WORK / f"{client.file_name()}-{settings}.log", "w")
        self.processes = [Process(client, settings, self.log) for _ in range(USERS)]
        self.inspector = Process(client, "survivor", self.log) if client.prefix is None else None
        self.free = queue.Queue()
        for process in self.processes:
            self.free.put(process)
        self.lock = threading.Lock()
        self.operations = self.failed = self.undone = 0
        self.longest_seconds = 0.0
        self.ends = False
        self.counted = collections.Counter()
        self.begin = time.monotonic()

    def ask(self, command):
        process = self.free.get()
        begin = time.monotonic()
        answer = process.ask(command)
        seconds = time.monotonic() - begin
        self.free.put(process)
        with self.lock:
            self.operations += 1
            self.longest_seconds = max(self.longest_seconds, seconds)
        return answer

    def note(self, what, command, answer, **count):
        with self.lock:
            self.failed += count.get("failed", 0)
            self.undone += count.get("undone", 0)
            self.log.write(f"{time.monotonic() - self.begin:.3f} {what}: {command}: {answer}\n")
            self.log.flush()

    def stored(self, key):
        """What the database itself has: a client may call an error a miss."""
        if self.inspector:  # uses only a node that is not killed
            with self.lock:
                return number(self.inspector.ask(f"get {key}"))
        return number(ask(2, f"get {self.client.prefix}{key}\r\n".encode()).decode(errors="replace"))

    def count(self, name):
        """Requests of the users count up in sessions that they share: as many as were acknowledged have to be in them."""
        chance = random.Random(name)
        while not self.ends:
            session = f"{self.keys}s{chance.randrange(SESSIONS)}"
            answer = self.ask(session)
            if answer == "ok":
                with self.lock:
                    self.counted[session] += 1
            else:
                self.note("failed", session, answer, failed=1)
            time.sleep(PAUSE_SECONDS)

    def user(self, name):
        """Sets and gets keys of its own, through whichever process is free."""
        chance = random.Random(name)
        acknowledged = {}
        last = 0
        while not self.ends:
            key = f"{self.keys}{name}x{chance.randrange(KEYS_OF_USER)}"
            if key not in acknowledged or chance.random() < 0.5:
                last += 1
                command = f"set {key} v{last:06}"
                answer = self.ask(command)
                if answer == "ok":
                    acknowledged[key] = last
                else:
                    self.note("failed", command, answer, failed=1)
            else:
                self.look(key, acknowledged)
            time.sleep(PAUSE_SECONDS)
        for key in list(acknowledged):
            self.compare(key, acknowledged, self.stored(key), "at the end")

    def look(self, key, acknowledged):
        answer = self.ask(f"get {key}")
        seen = number(answer)
        if seen is None:
            self.note("failed", f"get {key}", answer, failed=1)
            seen = self.stored(key)
        self.compare(key, acknowledged, seen, answer)

    def compare(self, key, acknowledged, seen, answer):
        if seen is None or seen < acknowledged[key]:
            self.note("undone", f"{key} had {acknowledged[key]}, has {seen}", answer, undone=1)
            if seen is None:
                del acknowledged[key]
                return
        acknowledged[key] = seen

    def begin_work(self):
        warm = f"{self.keys}warm" if self.client.settings else f"set {self.keys}warm v0"
        for process in self.processes:  # virtual machines start, connections are made
            for _ in range(20):
                if process.ask(warm) == "ok":
                    break
                time.sleep(0.25)
        work = self.count if self.client.settings else self.user
        self.users = [threading.Thread(target=work, args=(f"u{number}",)) for number in range(USERS)]
        for user in self.users:
            user.start()

    def end_work(self):
        self.ends = True
        for user in self.users:
            user.join()
        for process in filter(None, [*self.processes, self.inspector]):
            process.stop()
        for session, count in self.counted.items():
            missing = count - (self.stored(session) or 0)
            if missing > 0:
                self.note("undone", session, f"{missing} of {count}", undone=missing)
        self.log.close()


def kill_one(cluster, trials):
    """Kills a node while all of the trials work, and brings it back."""
    for trial in trials:
        trial.begin_work()
    time.sleep(HEALTHY_SECONDS)
    cluster.kill(1)
    time.sleep(DEAD_SECONDS)
    cluster.start(1)
    cluster.await_node(1)
    time.sleep(BACK_SECONDS)
    for trial in trials:
        trial.end_work()


class LoadBalancer:
    """HAProxy as the page has it, for clients that have no failover."""

    def __init__(self):
        self.process = None
        if shutil.which("haproxy"):
            with open(WORK / "haproxy.log", "w") as log:
                self.process = subprocess.Popen(["haproxy", "-f", "haproxy.cfg"], cwd=SCRIPTS, stdout=log, stderr=log)

    def stop(self):
        if self.process:
            self.process.terminate()
            self.process.wait()


def tried(client, cluster):
    """The cells of a row of the table, and whether they show what must not be."""
    version = client.find_version(SCRIPTS)
    if not version:
        return [client.name, "left out: not installed", *[""] * 6], False
    trials = [Trial(client, settings) for settings in ("defaults", "right")]
    kill_one(cluster, trials)
    cells = [client.name, version]
    for trial in trials:
        cells += [f"{trial.failed} of {trial.operations}", f"{trial.longest_seconds:.1f}", str(trial.undone)]
    return cells, client.advised and trials[1].undone > 0


def main():
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("--only", default="", metavar="REGEX", help="clients whose names have this in them")
    arguments.add_argument("--write", action="store_true", help="put the settings and what was seen into docs/clients.md")
    options = arguments.parse_args()
    if options.write:
        page.write_settings()
    prepare(SCRIPTS, PORT)
    cluster = Cluster()
    balancer = LoadBalancer()
    bad = False
    try:
        for client in CLIENTS:
            if re.search(options.only, client.name):
                cells, undone = tried(client, cluster)
                row = "| " + " | ".join(cells) + " |"
                bad = bad or undone
                print(row, flush=True)
                if options.write and client.application:
                    page.write_application(client.name, cells[1].partition("+")[0], [*cells[5:], cells[2]])
                elif options.write:
                    page.write_row(row)
    finally:
        balancer.stop()
        cluster.stop()
    sys.exit(bad)


if __name__ == "__main__":
    main()
