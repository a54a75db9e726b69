"""Commits a transaction for each line of the input. TransactionDriver explains the lines."""
import asyncio
import json
import signal
import sys
import zlib

from pymemcache.client.base import Client, PooledClient
from pymemcache.client.hash import HashClient
from pymemcache.client.retrying import RetryingClient
from pymemcache.fallback import FallbackClient
from pymemcache.serde import pickle_serde
from ringleader import Transaction

SERVER = "127.0.0.1", int(sys.argv[1])


def compress(key, value):
    """Works like the CompressedSerde of pymemcache 4, which Debian 12 does not have."""
    return (zlib.compress(value), 8) if len(value) > 400 else (value, 0)


def python_memcached():
    import memcache
    return memcache.Client([f"127.0.0.1:{SERVER[1]}"], socket_timeout=0.1)


CLIENTS = {
    "text": lambda: Client(SERVER),
    "hash": lambda: HashClient([SERVER], retry_timeout=0),
    "retrying": lambda: RetryingClient(Client(SERVER)),
    "pickle": lambda: HashClient([SERVER], retry_timeout=0, serde=pickle_serde),  # as in Django
    "impatient": lambda: Client(SERVER, timeout=0.1),
    "interrupted": lambda: Client(SERVER),
    "cancelled": lambda: Client(SERVER),
    "cancelled-pool": lambda: PooledClient(SERVER),
    "prefix": lambda: Client(SERVER, key_prefix=b"app:"),
    "ignore_exc": lambda: HashClient([SERVER], retry_timeout=0, ignore_exc=True),
    "retry_timeout": lambda: HashClient([SERVER]),
    "fallback": lambda: FallbackClient([Client(SERVER)]),
    "python-memcached": python_memcached,
    "json": lambda: Client(SERVER, serializer=lambda key, value: (json.dumps(value), 2)),
    "compressing": lambda: Client(SERVER, serializer=compress),
    "compressing-hash": lambda: HashClient([SERVER], retry_timeout=0, serializer=compress),
    "compressing-pool": lambda: RetryingClient(PooledClient(SERVER, serializer=compress)),
}


def argument(client, word):
    kind, _, text = word.partition(":")
    if kind == "number":
        return int(text)
    data = bytes.fromhex(text)
    if kind == "id":
        return client.gets(data)[1]
    return data if kind == "bytes" else data.decode()


async def commit_until_next_line(transaction):
    task = asyncio.create_task(transaction.commit_async())
    if await asyncio.to_thread(input) == "cancel":
        task.cancel()
    await asyncio.wait([task])
    return "cancelled" if task.cancelled() else task.result()


def commit(name, transaction):
    if name.startswith("cancelled"):
        return asyncio.run(commit_until_next_line(transaction))
    signal.alarm(1 if name == "interrupted" else 0)
    return transaction.commit()


signal.signal(signal.SIGALRM, signal.default_int_handler)
for line in sys.stdin:
    name, *commands = line.strip().split(";")
    try:
        client = CLIENTS[name]()
        transaction = Transaction(client)
        for verb, *words in map(str.split, commands):
            arguments = [argument(client, word) for word in words]
            if verb == "plainSet":
                client.set(*arguments, noreply=False)
            else:
                getattr(transaction, verb)(*arguments)
        print(str(commit(name, transaction)).lower(), flush=True)
    except (Exception, KeyboardInterrupt) as error:
        print("refused" if isinstance(error, ValueError) else "failed", repr(error), flush=True)
