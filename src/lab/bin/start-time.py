#!/usr/bin/env python3
"""Prints the processor time that a node and a proxy need until their first answer, and that "status" needs: "make bench-start".

Arguments: the number of rounds, then the launchers to compare. The launchers take turns. The servers listen at $PORT and the next port.
"""
import contextlib
import os
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

NODE_PORT = int(os.environ.get("PORT", "21411"))
PROXY_PORT = NODE_PORT + 1
PATIENCE_SECONDS = 120
ROWS = ("a single node, until its first answer", "a proxy, until its first answer", "`status`")


def answers(port: int) -> bool:
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS) as server:
        server.sendall(b"get missing\r\n")
        return server.recv(100) == b"END\r\n"
    return False


@contextlib.contextmanager
def started(command: list[str], port: int) -> Iterator[float]:
    """Runs a server, and yields its processor seconds until the first answer. They include the children of the launcher."""
    if answers(port):
        sys.exit(f"Port {port} is in use. Choose another PORT.")
    with subprocess.Popen([*command, f"--listen=127.0.0.1:{port}"], stdout=subprocess.DEVNULL) as server:
        try:
            deadline = time.monotonic() + PATIENCE_SECONDS
            while not answers(port):
                if server.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"{' '.join(command)} does not answer.")
                time.sleep(0.01)
            fields = Path(f"/proc/{server.pid}/stat").read_text().rpartition(")")[2].split()
            yield sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")  # utime, stime, cutime, cstime
        finally:
            server.kill()


def seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(launcher: str) -> tuple[float, float, float]:
    """Returns the seconds of each of the ROWS."""
    address = f"127.0.0.1:{NODE_PORT}"
    with (
        tempfile.TemporaryDirectory() as data,
        started([launcher, "serve", "-m", "64", "--allow-proxies", f"--data={data}"], NODE_PORT) as node,
        started([launcher, "proxy", f"--servers={address}"], PROXY_PORT) as proxy,
    ):
        before = seconds_of_children()
        subprocess.run([launcher, "status", f"--node={address}", "--timeout=60000"], stdout=subprocess.DEVNULL, check=True)
        return node, proxy, seconds_of_children() - before


def main() -> None:
    launchers = sys.argv[2:]
    rounds = [[measure(launcher) for launcher in launchers] for _ in range(int(sys.argv[1]))]
    versions = [subprocess.check_output([launcher, "version"], text=True).split()[1] for launcher in launchers]
    print("| processor time, s |", " | ".join(versions), "|")
    print("| --- |" + " ---: |" * len(launchers))
    for row, title in enumerate(ROWS):
        columns = [[each[column][row] for each in rounds] for column in range(len(launchers))]
        print(f"| {title} |", " | ".join(f"{statistics.median(each):.2f} ({min(each):.2f}–{max(each):.2f})" for each in columns), "|")


if __name__ == "__main__":
    main()
