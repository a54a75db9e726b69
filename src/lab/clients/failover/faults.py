"""Restarts, kills, pauses and cuts off nodes, and restarts the proxy.

Packets are dropped only inside a network namespace that this process has made.
"""
import contextlib
import ctypes
import math
import os
import re
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from cluster import PORT, Cluster, FrontEnd

PEER_PORT = PORT + 1
CLONE_NEWUSER, CLONE_NEWNET = 0x10000000, 0x40000000
DEAF_SECONDS = 0.5
DEAD_SECONDS = 2
PAUSED_SECONDS = 7  # longer than the timeout of the recipes
# The cuts end after short timeouts of clients, and at two times after HAProxy has noticed the cut.
CUT_SECONDS = {1: 3, 2: 7.5, 3: 9}
HEALTHY_SECONDS = 4
DRAIN_SECONDS = 2
# How the proxy ends, and for how many seconds it stays away. A quick return invites repeated commands, and a late return long backoffs.
PROXY_ABSENCES = {1: (signal.SIGTERM, 4), 2: (signal.SIGKILL, 0), 3: (signal.SIGKILL, 10)}


def enter_own_network() -> bool:
    """Moves this process into a new network namespace. Returns False if the machine does not allow this, or lacks nftables."""
    user, group = os.getuid(), os.getgid()
    probe = f"unshare --net {'--map-root-user' if user else ''} sh -c 'ip link set lo up && nft add table inet probe'"
    if subprocess.run(probe, shell=True, capture_output=True).returncode != 0:
        return False
    if ctypes.CDLL(None).unshare(CLONE_NEWNET | (CLONE_NEWUSER if user else 0)) != 0:
        return False
    if user:
        for file, text in (("setgroups", "deny"), ("uid_map", f"0 {user} 1"), ("gid_map", f"0 {group} 1")):
            Path("/proc/self", file).write_text(text)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    return True


class Faults:
    def __init__(self, cluster: Cluster, front: FrontEnd, has_own_network: bool) -> None:
        self.cluster = cluster
        self.front = front
        self.has_own_network = has_own_network

    def inject(self, names: tuple[str, ...]) -> None:
        """Gives each node each fault. The nodes take turns, so that clients have returned to a node before its next fault."""
        time.sleep(HEALTHY_SECONDS)
        for turn in range(len(names)):
            for node in (1, 2, 3):
                name = names[(turn + node) % len(names)]
                if self.has_own_network or not name.startswith("cut"):
                    print(f"{time.strftime('%X')} {name} {node}", flush=True)
                    getattr(self, name)(node)
                    self.cluster.await_node(node)
                    self.cluster.await_caught_up()
                    time.sleep(HEALTHY_SECONDS)

    def restart(self, node: int) -> None:
        self.cluster.nodes[node].terminate()
        self.cluster.nodes[node].wait()
        self.cluster.start(node)

    def kill(self, node: int) -> None:
        self.cluster.kill(node)
        time.sleep(DEAD_SECONDS)
        self.cluster.start(node)

    def kill_deaf(self, node: int) -> None:
        """Kills the node while many of its writes have taken effect, but have no answer: first the node stops hearing its peers."""
        with self.dropping([f"ip daddr 127.0.1.{node} tcp dport {PEER_PORT}"]):
            time.sleep(DEAF_SECONDS)
            self.cluster.kill(node)
        time.sleep(DEAD_SECONDS)
        self.cluster.start(node)

    def replace_proxy(self, turn: int) -> None:
        """Ends the proxy, and starts another. Before a kill, the proxy stops hearing the nodes, so writes take effect without an answer."""
        how, seconds = PROXY_ABSENCES[turn]
        self.front.serves_since = math.inf
        time.sleep(DRAIN_SECONDS)
        with self.dropping([f"ip saddr 127.0.1.0/24 tcp sport {PORT}"] if how == signal.SIGKILL else []):
            time.sleep(DEAF_SECONDS)
            self.front.stop(how)
        time.sleep(seconds)
        self.front.start()
        time.sleep(HEALTHY_SECONDS)

    def pause(self, node: int) -> None:
        self.cluster.nodes[node].send_signal(signal.SIGSTOP)
        try:
            time.sleep(PAUSED_SECONDS)
        finally:
            self.cluster.nodes[node].send_signal(signal.SIGCONT)

    def cut_completely(self, node: int) -> None:
        """Cuts the node off from its peers and from the front end."""
        self.cut(node, (PEER_PORT, PORT))

    def cut(self, node: int, ports: tuple[int, ...] = (PEER_PORT,)) -> None:
        """Cuts the node off from its peers, but not from its clients."""
        # All nodes dial from the same address. So the rules name the connections of this node, and let no node dial.
        rules = [f"tcp dport {PEER_PORT} tcp flags syn"]
        rules += [f"ip {end}addr 127.0.1.{node} tcp {end}port {port}" for end in "sd" for port in ports]
        sockets = subprocess.check_output(["ss", "-tnpH", f"dport = :{PEER_PORT}"], text=True)
        for port, peer in re.findall(rf":(\d+) +\S*(127\.0\.1\.\d)\S* .*pid={self.cluster.nodes[node].pid},", sockets):
            rules.append(f"ip daddr {peer} tcp dport {PEER_PORT} tcp sport {port}")
        with self.dropping(rules):
            time.sleep(CUT_SECONDS[node])

    @contextlib.contextmanager
    def dropping(self, rules: list[str]) -> Iterator[None]:
        drops = "".join(f"{rule} drop; " for rule in rules)
        self.nft(f"table inet faults {{ chain input {{ type filter hook input priority 0; {drops} }}; }}")
        try:
            yield
        finally:
            self.nft("delete table inet faults")

    def nft(self, command: str) -> None:
        if self.has_own_network:
            subprocess.run(["nft", "-f", "-"], input=command + "\n", text=True, check=True)
