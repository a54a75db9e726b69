"""The users of an application: what each user sends through a library, and what the database must have afterwards.

The program of a library reads the lines "set KEY VALUE", "add KEY VALUE", "incr KEY" and "get KEY". It answers "ok", "refused",
"value VALUE", "miss" or "error ...". A write without "ok" may take effect or not, but at most once. The program of a
framework also reads "visit COOKIE": it counts in this session, and answers "value COOKIE COUNT". These results are wrong:

    lost      an acknowledged write is missing, or a user is logged out
    undone    an older set has replaced an acknowledged set
    doubled   one incr has counted twice
    refused   the add of a new key was refused without an error
    failed    a command got an error or a false miss, although it went through a running proxy

A user soon moves on to another key, so that no later write hides a wrong result.
"""
import abc
import collections
import re
import threading
import time
from collections.abc import Callable

WRONG_RESULTS = ("lost", "undone", "doubled", "refused", "failed")
UNDISTURBED_SECONDS = 0.25
COUNTERS = 1000
LOCKS_PER_RIVAL = 8
SESSIONS_OF_BROWSER = 12


def number(value: str) -> int:
    """Returns the number in a counter, or in a value like v000017 that a library may have wrapped. Returns 0 if there is none."""
    found = re.search(r"v(\d{6})", value) or re.fullmatch(r"(\d+) *", value)
    return int(found[1]) if found else 0


class User(abc.ABC):
    use: str

    def __init__(self, name: str, ask: Callable[..., str]) -> None:
        self.name = name
        self.ask = ask
        self.steps = 0
        self.acknowledged: collections.Counter[str] = collections.Counter()  # the least number that each key must have
        self.wrong: dict[tuple[str, str], int] = {}  # how many operations, by wrong result and key

    @abc.abstractmethod
    def step(self) -> None:
        """Sends the next command."""

    @abc.abstractmethod
    def judge(self, key: str, found: int) -> None:
        """Compares the number in the database with the answers that the user has got."""


class Setter(User):
    """Sets a key to growing values, and leaves the key once an undisturbed set has replaced an earlier set."""

    use = "sets"
    keys = 0
    value = 0

    def step(self) -> None:
        key = f"{self.name}x{self.keys}"
        self.value += 1
        begin = time.monotonic()
        if self.ask(f"set {key} v{self.value:06}") != "ok":
            return
        self.acknowledged[key] = self.value
        # A slow set may have been sent twice. Its first copy can undo only a newer set, so another set must follow.
        if self.value > 1 and time.monotonic() - begin < UNDISTURBED_SECONDS:
            self.keys, self.value = self.keys + 1, 0
            answer = self.ask(f"get {key}", "value")
            if answer.startswith("value"):
                self.judge(key, number(answer))

    def judge(self, key: str, found: int) -> None:
        if found < self.acknowledged[key]:
            self.wrong["undone" if found else "lost", key] = 1


class Locker(User):
    """Takes new locks by add. Now and then, a rival asks for a lock that the user has just taken."""

    use = "locks"

    def step(self) -> None:
        self.steps += 1
        key = f"{self.name}x{self.steps}"
        answer = self.ask(f"add {key} v000001")
        if answer == "refused":
            self.wrong["refused", key] = 1
        elif answer == "ok":
            self.acknowledged[key] = 1
            if self.steps % LOCKS_PER_RIVAL == 0 and self.ask(f"add {key} v000002", "refused") == "ok":
                self.wrong["lost", key] = 1

    def judge(self, key: str, found: int) -> None:
        if found != 1:
            self.wrong["lost", key] = 1


class Incrementer(User):
    """Increments many counters in turn. With one counter, a failed incr without effect would hide a doubled incr."""

    use = "counters"

    def __init__(self, name: str, ask: Callable[..., str]) -> None:
        super().__init__(name, ask)
        self.counters = [f"{name}x{counter}" for counter in range(COUNTERS)]
        self.sent: collections.Counter[str] = collections.Counter()

    def step(self) -> None:
        self.steps += 1
        key = self.counters[self.steps % COUNTERS]
        self.count(key, self.ask(f"incr {key}"))

    def count(self, key: str, answer: str) -> None:
        self.sent[key] += 1
        self.acknowledged[key] += answer == "ok"

    def judge(self, key: str, found: int) -> None:
        if found < self.acknowledged[key]:
            self.wrong["lost", key] = self.acknowledged[key] - found
        elif found > self.sent[key]:
            self.wrong["doubled", key] = found - self.sent[key]


class Browser(User):
    """Visits a framework's page with several sessions in turn. Each visit judges the last visit, so nobody reads the keys directly."""

    use = "sessions"

    def __init__(self, name: str, ask: Callable[..., str]) -> None:
        super().__init__(name, ask)
        self.cookies: dict[str, str] = {}

    def step(self) -> None:
        self.steps += 1
        key = f"{self.name}x{self.steps % SESSIONS_OF_BROWSER}"
        answer = self.ask(f"visit {self.cookies.get(key, 'none')}", "value")
        if answer.startswith("value"):
            _, self.cookies[key], visits = answer.split()
            self.judge(key, int(visits) - 1)
            self.acknowledged[key] = int(visits)

    def judge(self, key: str, found: int) -> None:
        if found < self.acknowledged[key]:
            self.wrong["undone" if found else "lost", f"{key} at {time.strftime('%X')}"] = 1


class Visitor(Incrementer):
    """Counts in a PHP session, and begins a new session each second. Several threads share one visitor, and compete for its lock."""

    use = "sessions"
    counting = threading.Lock()

    def step(self) -> None:
        key = f"{self.name}x{int(time.monotonic())}"
        answer = self.ask(f"incr {key}")
        with self.counting:
            self.count(key, answer)
