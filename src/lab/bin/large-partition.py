#!/usr/bin/env python3
"""Fills three nodes, and times what an operator does with them. The arguments are partitions, items, and the bytes of a value.

For each step, prints its time, and the longest wait and the errors of a client of the proxy that writes and reads again and again.
HEAP is the heap of each node. With NODES=1, a single node has the disk to itself, and there is no refill.
"""
import contextlib
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
LAUNCHER = str(ROOT / "bin/ringleader")
PORT = int(os.environ.get("PORT", "21611"))
NODES = range(1, 1 + int(os.environ.get("NODES", "3")))
PROXY = 0
PATIENCE_SECONDS = 900
# The nodes share one disk, and each writes a value twice. So 500 values of 10 KB a second already take 30 MB/s.
STEADY = ("--rate", "500")


def ask(node: int, request: str, *ends: bytes) -> str:
    """Returns the answer, or an empty string if the node gives none."""
    answer = b""
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", PORT + node), 60) as connection:
        connection.sendall(request.encode() + b"\r\n")
        while not answer.endswith(ends) and b"ERROR" not in answer and (more := connection.recv(1 << 16)):
            answer += more
    return answer.decode()


def stats(node: int, kind: str = "") -> dict[str, str]:
    return dict(re.findall(r"STAT (\S+) (.*?)\r", ask(node, f"stats {kind}", b"END\r\n")))


def serves(node: int) -> bool:
    """Writes in one partition, and reads in all."""
    keys = " ".join(f"missing{number}" for number in range(100))
    return ask(node, f"set probe 0 0 1\r\nx\r\nget {keys}", b"END\r\n") == "STORED\r\nEND\r\n"


@contextlib.contextmanager
def step(name: str, is_probed: bool = True) -> Iterator[None]:
    """Times a step, and meanwhile probes the proxy."""
    done = threading.Event()
    probes: list[tuple[float, bool]] = []

    def probe() -> None:
        while is_probed and not done.wait(0.02):
            asked = time.monotonic()
            is_served = serves(PROXY)
            probes.append((time.monotonic() - asked, is_served))

    thread = threading.Thread(target=probe)
    began = time.monotonic()
    thread.start()
    try:
        yield
    finally:
        seconds = time.monotonic() - began
        done.set()
        thread.join()
    waits = f"; longest wait {max(probes)[0]:.2f} s, {sum(not is_served for _, is_served in probes)} errors" if probes else ""
    print(f"{name:<10}{seconds:6.1f} s{waits}", flush=True)


class Cluster:
    def __init__(self, work: Path, partitions: int, items: int, value_bytes: int) -> None:
        self.work, self.partitions, self.items, self.value_bytes = work, partitions, items, value_bytes
        self.nodes: dict[int, subprocess.Popen[bytes]] = {}
        members = "".join(
            f'[[node]]\nid = {node}\nclient = "127.0.0.1:{PORT + node}"\npeer = "127.0.0.1:{PORT + 10 + node}"\ndata = "n{node}"\n'
            for node in NODES
        )
        layout = f"partitions = {partitions}\nreplicas = {len(NODES)}\n"
        (work / "c.toml").write_text(f'[cluster]\nname = "large"\nallow_proxies = true\n{layout}{members}')

    def start(self, *nodes: int) -> None:
        environment = os.environ | {"RINGLEADER_JAVA_OPTS": "-Xmx" + os.environ.get("HEAP", "6g")}
        for node in nodes:
            with open(self.work / f"{node}.log", "a") as log:
                servers = ",".join(f"127.0.0.1:{PORT + each}" for each in NODES)
                words = f"serve --config c.toml --node {node}" if node != PROXY else f"proxy --servers {servers} --listen 127.0.0.1:{PORT}"
                options = environment if node != PROXY else None
                self.nodes[node] = subprocess.Popen([LAUNCHER, *words.split()], cwd=self.work, env=options, stdout=log, stderr=log)

    def stop(self, how: signal.Signals, *nodes: int) -> None:
        for node in nodes:
            self.nodes[node].send_signal(how)
        for node in nodes:
            self.nodes.pop(node).wait()

    def wait_until(self, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not condition():
            if time.monotonic() > deadline or any(process.poll() is not None for process in self.nodes.values()):
                sys.exit(f"A node has stopped, or the step does not end. See the logs in {self.work}.")
            time.sleep(0.2)

    def has_all(self, node: int) -> bool:
        is_behind = any(name.endswith(":caught_up") and value == "false" for name, value in stats(node, "raft").items())
        return int(stats(node).get("curr_items", 0)) >= self.items and not is_behind and serves(node)

    def snapshots(self, node: int) -> int:
        return (self.work / f"{node}.log").read_text().count(": snapshot at")

    def tool(self, *words: str) -> None:
        subprocess.run([LAUNCHER, *words, "--config", "c.toml"], cwd=self.work, stdout=subprocess.DEVNULL, check=True)

    def sets(self, node: int, *options: str) -> list[str]:
        pipeline = max(1, min(100, 20_000 // self.value_bytes))
        words = f"bench --servers 127.0.0.1:{PORT + node} --keys {self.items} --value-bytes {self.value_bytes} --get-ratio 0"
        return [LAUNCHER, *words.split(), "--connections", "16", "--pipeline", str(pipeline), "--warmup-seconds", "0", *options]

    @contextlib.contextmanager
    def writing(self, node: int, *options: str) -> Iterator[None]:
        with subprocess.Popen(self.sets(node, "--seconds", str(PATIENCE_SECONDS), *options), stdout=subprocess.DEVNULL) as load:
            try:
                yield
            finally:
                load.kill()


def leader() -> int:
    return max(NODES, key=lambda node: list(stats(node, "raft").values()).count("leader"))


def refill(cluster: Cluster) -> None:
    node = leader()
    empty = node % len(NODES) + 1
    cluster.stop(signal.SIGTERM, empty)
    shutil.rmtree(cluster.work / f"n{empty}")
    with step("refill"), cluster.writing(node, *STEADY):
        cluster.start(empty)
        cluster.wait_until(lambda: cluster.has_all(empty))


def measure(cluster: Cluster) -> None:
    cluster.start(*NODES, PROXY)
    cluster.wait_until(lambda: all(map(serves, cluster.nodes)))
    node = leader()
    with step("fill"):
        subprocess.run(cluster.sets(node, "--preload", "--seconds", "1"), stdout=subprocess.DEVNULL, check=True)
    print(f"each node has {int(stats(node)['bytes']) / 1e9:.1f} GB of items", flush=True)
    if len(NODES) > 1:
        refill(cluster)
    with step("snapshot"), cluster.writing(node):
        wanted = cluster.snapshots(node) + cluster.partitions
        cluster.wait_until(lambda: cluster.snapshots(node) >= wanted)
    cluster.stop(signal.SIGKILL, *NODES)
    with step("restart", is_probed=False):
        cluster.start(*NODES)
        cluster.wait_until(lambda: all(map(cluster.has_all, NODES)) and serves(PROXY))
    node = leader()
    with step("backup"), cluster.writing(node, *STEADY):
        cluster.tool("backup", "--out", "large.backup")
    with step("flush"):
        ask(node, "flush_all", b"\r\n")
        cluster.wait_until(lambda: all(int(stats(each)["curr_items"]) <= 1 for each in NODES))
    with step("restore"):
        cluster.tool("restore", "large.backup", "--keep-existing")
        cluster.wait_until(lambda: all(map(cluster.has_all, NODES)))
    (cluster.work / "large.backup").unlink()
    with step("split"):
        cluster.tool("repartition", "--partitions", str(max(16, 2 * cluster.partitions)), "--yes")
        cluster.wait_until(lambda: all(map(cluster.has_all, NODES)))


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    work = Path(tempfile.mkdtemp(prefix="large.", dir=ROOT / "target"))
    cluster = Cluster(work, *map(int, sys.argv[1:4]))
    try:
        measure(cluster)
    finally:
        cluster.stop(signal.SIGKILL, *cluster.nodes)
        for node in NODES:
            shutil.rmtree(work / f"n{node}", ignore_errors=True)
        (work / "large.backup").unlink(missing_ok=True)


if __name__ == "__main__":
    main()
