"""Runs the program of a client library."""
import contextlib
import os
import select
import subprocess
import time
from typing import TextIO

from clients import SCRIPTS, Client

LONGEST_WAIT_SECONDS = 30


class Process:
    """One process of a client, which is told a command and answers it."""

    def __init__(self, client: Client, settings: str, log: TextIO) -> None:
        self.command = client.command(settings)
        self.environment = client.environment(settings)
        self.log = log
        self.buffer = b""
        self.start()

    def start(self) -> None:
        self.process = subprocess.Popen(
            self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.log, env=self.environment, cwd=SCRIPTS
        )

    def ask(self, command: str) -> str:
        """Returns the answer. If the answer takes too long, returns an error and starts the process again."""
        assert self.process.stdin and self.process.stdout
        try:
            self.process.stdin.write(command.encode() + b"\n")
            self.process.stdin.flush()
            deadline = time.monotonic() + LONGEST_WAIT_SECONDS
            while b"\n" not in self.buffer:
                if not select.select([self.process.stdout], [], [], max(0, deadline - time.monotonic()))[0]:
                    break
                piece = os.read(self.process.stdout.fileno(), 65536)
                if not piece:
                    break
                self.buffer += piece
        except BrokenPipeError:
            pass
        line, end, self.buffer = self.buffer.partition(b"\n")
        if end:
            return line.decode(errors="replace")
        self.stop()
        self.buffer = b""
        self.start()
        return "error no answer"

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()
        # All rounds together start so many processes that open pipes would exceed the 1,024 descriptors of select().
        assert self.process.stdin and self.process.stdout
        self.process.stdout.close()
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.close()
