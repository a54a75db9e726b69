"""The rounds of the test: each has a front end, settings of the clients, and faults."""
from dataclasses import dataclass

from clients import Client


@dataclass(frozen=True)
class Round:
    name: str
    front: str  # one of cluster.FRONT_ENDS
    settings: str  # "defaults", "timeout" or "recipe": the argument of each client's program
    faults: tuple[str, ...]  # methods of Faults
    column: str = ""  # of the table in docs/libraries.md

    def takes(self, client: Client) -> bool:
        """A client that spins would starve all other processes, so it takes part only if no connection breaks."""
        return not client.spins or (self.front == "proxy" and "replace_proxy" not in self.faults)

    def reconnect_seconds(self, client: Client) -> int:
        """Returns the delay after the start of a proxy that the manual admits."""
        return client.reconnect_seconds if "replace_proxy" in self.faults else 0

    def admitted(self, client: Client) -> dict[str, set[str]]:
        """Returns the wrong results that the manual admits, for each use."""
        if self.front == "proxy":
            return client.default_flaws if self.settings == "defaults" else {}
        return client.flaws | client.silent_flaws if "pause" in self.faults else client.flaws


ROUNDS = [
    Round("proxy-restarts", "proxy", "defaults", ("restart", "kill"), "restarts"),
    Round("proxy-silence", "proxy", "timeout", ("pause", "cut", "cut_completely", "kill_deaf"), "silence"),
    Round("new-proxy", "proxy", "timeout", ("replace_proxy",), "new proxy"),
    Round("haproxy-restarts", "haproxy", "recipe", ("restart", "kill_deaf")),
    Round("haproxy-silence", "haproxy", "recipe", ("pause", "cut")),
]
