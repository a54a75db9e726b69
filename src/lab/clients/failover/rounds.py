"""The rounds of the test: each has a front end, settings of the clients, and faults."""
from collections.abc import Callable
from dataclasses import dataclass

from clients import Client
from cluster import LoadBalancer


@dataclass(frozen=True)
class Round:
    name: str
    front: Callable[[], LoadBalancer]
    settings: str  # "defaults", "timeout" or "recipe": the argument of each client's program
    faults: tuple[str, ...]  # methods of Faults
    column: str  # of the table in docs/clients.md

    def is_silent(self) -> bool:
        return "pause" in self.faults

    def admitted(self, client: Client) -> dict[str, set[str]]:
        """Returns the wrong results that the manual admits, for each use."""
        return client.flaws | client.silent_flaws if self.is_silent() else client.flaws


ROUNDS = [
    Round("haproxy-restarts", LoadBalancer, "recipe", ("restart", "kill_deaf"), "recipe: restarts"),
    Round("haproxy-silence", LoadBalancer, "recipe", ("pause", "cut"), "recipe: silence"),
]
