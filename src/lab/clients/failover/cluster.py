"""Three real nodes, and the proxy or HAProxy in front of them."""
import contextlib
import itertools
import math
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator

from clients import ROOT, SCRIPTS, WORK

PORT = int(os.environ.get("PORT", "21431"))
KEYS_PER_GET = 200
SERVERS = ",".join(f"127.0.1.{node}:{PORT}" for node in (1, 2, 3))
FRONT_ENDS = {
    "proxy": [str(ROOT / "bin/ringleader"), "proxy", "--servers", SERVERS, "--listen", f"127.0.0.1:{PORT}"],
    "haproxy": ["haproxy", "-f", "haproxy.cfg"],
}


class Cluster:
    """Three nodes that have the addresses 127.0.1.1 to 127.0.1.3; on the page they are 10.0.0.1 to 10.0.0.3."""

    def __init__(self, settings: str = "", partitions: int = 8) -> None:
        shutil.rmtree(WORK / "data", ignore_errors=True)
        (WORK / "data").mkdir(parents=True)
        self.config = WORK / "data/cluster.toml"
        text = f'[cluster]\nname = "clients"\nallow_proxies = true\npartitions = {partitions}\n' + settings
        for node in (1, 2, 3):
            text += f'[[node]]\nid = {node}\nclient = "127.0.1.{node}:{PORT}"\npeer = "127.0.1.{node}:{PORT + 1}"\n'
            text += f'data = "node{node}"\n'
        self.config.write_text(text)
        self.nodes: dict[int, subprocess.Popen[bytes]] = {}
        for node in (1, 2, 3):
            self.start(node)
        self.await_node(1)

    def start(self, node: int) -> None:
        with open(WORK / f"node{node}.log", "a") as log:
            command = [str(ROOT / "bin/ringleader"), "serve", "--config", str(self.config), "--node", str(node)]
            self.nodes[node] = subprocess.Popen(command, stdout=log, stderr=log)

    def kill(self, node: int) -> None:
        self.nodes[node].send_signal(signal.SIGKILL)
        self.nodes[node].wait()

    def await_node(self, node: int) -> None:
        await_service(f"127.0.1.{node}", f"node{node}")

    def await_caught_up(self) -> None:
        """Waits until all replicas are caught up, as a rolling restart does."""
        for _ in range(240):
            if all(value == "true" for node in self.nodes for name, value in stats(node, "raft").items() if name.endswith(":caught_up")):
                return
            time.sleep(0.25)
        sys.exit(f"The replicas do not catch up; see the logs in {WORK}.")

    def stop(self) -> None:
        for node in self.nodes.values():
            node.terminate()
        for node in self.nodes.values():
            node.wait()


def await_service(host: str, name: str) -> None:
    """Waits until a node or a front end serves all partitions."""
    keys = " ".join(f"probe{number}" for number in range(100))
    for _ in range(240):
        try:
            if ask(host, f"get {keys}\r\n".encode()) == b"END\r\n":
                return
        except OSError:
            pass
        time.sleep(0.25)
    sys.exit(f"{name} does not serve; see {WORK}/{name}.log.")


def ask(host: str, command: bytes) -> bytes:
    with socket.create_connection((host, PORT), timeout=10) as connection:
        connection.sendall(command)
        answer = b""
        while not answer.endswith(b"\r\n"):
            piece = connection.recv(65536)
            if not piece:
                break
            answer += piece
        return answer


def stats(node: int, group: str = "") -> dict[str, str]:
    with socket.create_connection((f"127.0.1.{node}", PORT), timeout=10) as connection:
        connection.sendall(f"stats {group}\r\n".encode())
        lines = itertools.takewhile(lambda line: line.startswith("STAT "), connection.makefile())
        return {line.split()[1]: line.split(" ")[2].strip() for line in lines}


def read_all(keys: list[str]) -> dict[str, str]:
    """Returns the values of the keys that exist. No library takes part, because a library may report an error as a miss."""
    values = {}
    with socket.create_connection(("127.0.1.2", PORT), timeout=30) as connection, connection.makefile("rb") as answers:
        for first in range(0, len(keys), KEYS_PER_GET):
            connection.sendall(f"get {' '.join(keys[first:first + KEYS_PER_GET])}\r\n".encode())
            while (line := answers.readline().decode()).startswith("VALUE "):
                _, key, _, length = line.split()
                values[key] = answers.read(int(length) + 2)[:-2].decode(errors="replace")
            if line != "END\r\n":
                sys.exit(f"Node 2 answers a get with {line!r}; see {WORK}/node2.log.")
    return values


def create_counters(keys: list[str]) -> None:
    for _ in range(5):  # a young cluster on a busy machine may still elect leaders
        with socket.create_connection(("127.0.1.2", PORT), timeout=30) as connection, connection.makefile("rb") as answers:
            connection.sendall("".join(f"set {key} 0 0 1\r\n0\r\n" for key in keys).encode())
            if all(answers.readline() == b"STORED\r\n" for _ in keys):
                return
    sys.exit(f"Node 2 does not store the counters; see {WORK}/node2.log.")


class FrontEnd:
    """One of FRONT_ENDS at 127.0.0.1."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.is_away = True
        self.serves_since = math.inf  # by time.monotonic; infinite while the machine is out of service

    def start(self) -> None:
        with open(WORK / f"{self.name}.log", "a") as log:
            self.process = subprocess.Popen(FRONT_ENDS[self.name], cwd=SCRIPTS, stdout=log, stderr=log)
        await_service("127.0.0.1", self.name)
        self.is_away = False
        self.serves_since = time.monotonic()

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        self.process.send_signal(how)
        self.process.wait()
        self.is_away = True


@contextlib.contextmanager
def front_end(name: str) -> Iterator[FrontEnd]:
    if not shutil.which(FRONT_ENDS[name][0]):
        sys.exit(f"{name} is not installed. As root, this command tries to install it.")
    front = FrontEnd(name)
    try:
        front.start()
        yield front
    finally:
        front.stop()
