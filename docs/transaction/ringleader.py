"""Ringleader's transactions for pymemcache. Copy this file into your application. Apache License 2.0."""
from __future__ import annotations

import re
from typing import Any

_KEY = "ringleader:transaction"


class Transaction:
    """Collects commands, and sends them in one request. An invalid key or number raises a ValueError, and adds no command.

    A command that stores a value also replaces the expiry and the flags of the item. An exptime of 0 means forever.
    Above 30 days, an exptime is a Unix time, except for once.
    """

    def __init__(self, client: Any) -> None:
        self._client = client
        self._commands: list[bytes] = []

    def set(self, key: str | bytes, value: str | bytes, exptime: int, flags: int = 0) -> Transaction:
        return self._store(b"set", key, value, exptime, flags)

    def add(self, key: str | bytes, value: str | bytes, exptime: int, flags: int = 0) -> Transaction:
        return self._store(b"add", key, value, exptime, flags)

    def replace(self, key: str | bytes, value: str | bytes, exptime: int, flags: int = 0) -> Transaction:
        return self._store(b"replace", key, value, exptime, flags)

    def cas(self, key: str | bytes, value: str | bytes, cas_id: int | bytes, exptime: int, flags: int = 0) -> Transaction:
        return self._store(b"cas", key, value, exptime, flags, int(cas_id))

    def append(self, key: str | bytes, value: str | bytes) -> Transaction:
        return self._store(b"append", key, value, 0, 0)

    def prepend(self, key: str | bytes, value: str | bytes) -> Transaction:
        return self._store(b"prepend", key, value, 0, 0)

    def incr(self, key: str | bytes, amount: int) -> Transaction:
        return self._command(b"incr", key, amount)

    def decr(self, key: str | bytes, amount: int) -> Transaction:
        return self._command(b"decr", key, amount)

    def touch(self, key: str | bytes, exptime: int) -> Transaction:
        return self._command(b"touch", key, exptime)

    def delete(self, key: str | bytes) -> Transaction:
        return self._command(b"delete", key)

    def check(self, key: str | bytes, cas_id: int | bytes) -> Transaction:
        return self._command(b"check", key, int(cas_id))

    def once(self, name: str | bytes, exptime: int) -> Transaction:
        return self._command(b"once", name, exptime)

    def commit(self) -> bool:
        """Returns True for STORED and False for NOT_STORED. After an exception, the transaction may take effect or not."""
        settings = vars(getattr(self._client, "_client", self._client))  # a RetryingClient wraps another client
        if settings.get("key_prefix"):
            raise ValueError("A transaction needs a client without key_prefix.")
        # With these settings, a HashClient returns False for an error.
        if "hasher" in settings and (settings["ignore_exc"] or (settings["retry_attempts"] and settings["retry_timeout"])):
            raise ValueError("A transaction needs a HashClient with retry_timeout=0, and without ignore_exc.")
        stored = bool(self._client.append(_KEY, b"".join(self._commands), noreply=False))
        if not stored and "hasher" in settings:  # directly after a failure, a HashClient may return False without sending
            if settings["clients"][settings["hasher"].get_node(_KEY)].server in settings["_failed_clients"]:
                raise ConnectionError("The HashClient has not sent the transaction, because its server has just failed.")
        return stored

    def _store(self, verb: bytes, key: str | bytes, value: str | bytes, exptime: int, flags: int, *cas_id: int) -> Transaction:
        data = _to_bytes(value)
        self._command(verb, key, flags, exptime, len(data), *cas_id)
        self._commands.append(data + b"\r\n")
        return self

    def _command(self, verb: bytes, key: str | bytes, *numbers: int) -> Transaction:
        if not re.fullmatch(rb"[^\x00-\x20\x7f]{1,250}", _to_bytes(key)):
            raise ValueError(f"A key needs 1 to 250 bytes, without spaces or control characters: {key!r}")
        if not all(isinstance(number, int) and number >= 0 for number in numbers):
            raise ValueError(f"Each number must be an integer, and not negative: {numbers!r}")
        self._commands.append(b" ".join([verb, _to_bytes(key), *(b"%d" % number for number in numbers)]) + b"\r\n")
        return self


def _to_bytes(text: str | bytes) -> bytes:
    return text if isinstance(text, bytes) else text.encode()
