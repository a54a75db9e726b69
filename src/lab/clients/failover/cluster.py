"""Three real nodes, and HAProxy in front of them."""
import itertools
import os
import shutil
import signal
import socket
import subprocess
import sys
import time

from clients import ROOT, SCRIPTS, WORK

PORT = int(os.environ.get("PORT", "21431"))
KEYS_PER_GET = 200


class Cluster:
    """Three nodes that have the addresses 127.0.1.1 to 127.0.1.3; on the page they are 10.0.0.1 to 10.0.0.3."""

    def __init__(self, settings: str = "", partitions: int = 8) -> None:
        shutil.rmtree(WORK / "data", ignore_errors=True)
        (WORK / "data").mkdir(parents=True)
        self.config = WORK / "data/cluster.toml"
        text = f'[cluster]\nname = "clients"\npartitions = {partitions}\n' + settings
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

    def stop(self) -> None:
        for node in self.nodes.values():
            node.terminate()
        for node in self.nodes.values():
            node.wait()


def ask(node: int, command: bytes) -> bytes:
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


class LoadBalancer:
    """HAProxy with the file in deploy."""

    def __init__(self) -> None:
        self.process = None
        if shutil.which("haproxy"):
            with open(WORK / "haproxy.log", "w") as log:
                self.process = subprocess.Popen(["haproxy", "-f", "haproxy.cfg"], cwd=SCRIPTS, stdout=log, stderr=log)

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()
