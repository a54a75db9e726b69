"""Commits a transaction for each line of the input. TransactionFilesIT explains the lines."""
import sys

from pymemcache.client.base import Client
from pymemcache.client.hash import HashClient
from pymemcache.client.retrying import RetryingClient
from ringleader import Transaction

SERVER = "127.0.0.1", int(sys.argv[1])
CLIENTS = {
    "text": Client(SERVER),
    "hash": HashClient([SERVER], retry_timeout=0),
    "retrying": RetryingClient(Client(SERVER)),
    "prefix": Client(SERVER, key_prefix=b"app:"),
    "ignore_exc": HashClient([SERVER], retry_timeout=0, ignore_exc=True),
    "retry_timeout": HashClient([SERVER]),
}


def argument(client, word):
    kind, _, text = word.partition(":")
    if kind == "number":
        return int(text)
    data = bytes.fromhex(text)
    if kind == "id":
        return client.gets(data)[1]
    return data if kind == "bytes" else data.decode()


for line in sys.stdin:
    name, *commands = line.strip().split(";")
    try:
        transaction = Transaction(CLIENTS[name])
        for verb, *words in map(str.split, commands):
            getattr(transaction, verb)(*(argument(CLIENTS[name], word) for word in words))
        print(str(transaction.commit()).lower(), flush=True)
    except Exception as error:
        print("refused" if isinstance(error, ValueError) else "failed", repr(error), flush=True)
