import asyncio
from collections.abc import Callable

import aiomcache  # type: ignore  # only the chroot has it
from trial import serve

loop = asyncio.new_event_loop()
client = aiomcache.Client("127.0.0.1", 11211)  # it has no timeout


def blocking(command: str) -> Callable[..., object]:
    method = getattr(client, command)
    return lambda *words: loop.run_until_complete(method(*(word.encode() if isinstance(word, str) else word for word in words)))


serve(*map(blocking, ("set", "get", "add", "incr")))  # type: ignore[no-untyped-call]
