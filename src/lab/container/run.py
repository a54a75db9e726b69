#!/usr/bin/env python3
"""Builds deploy/Containerfile from target/package, and starts the image in each way of cases.py: "make test-container".

ENGINE is docker, podman or buildah; without it, the first that works. ONLY is a regular expression for the names of cases.
"""
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
import runc  # noqa: E402
from cases import LIMITS, OWN, PUBLIC, Case, Load  # noqa: E402
from engines import Buildah, Container, Docker  # noqa: E402

ROOT = Path(__file__).resolve().parents[3]
WORK = ROOT / "target/container"
LOG = WORK / "container.log"
PATIENCE_SECONDS = 180
REQUEST = "set greeting 0 0 5\r\nhello\r\nget greeting\r\nquit\r\n"
# Every Debian has Perl, and the image has no other client for both kinds of sockets.
CLIENT = """use IO::Socket; alarm 30; ($to, $text) = @ARGV;
$s = ($to =~ m(^/) ? IO::Socket::UNIX->new($to) : IO::Socket::INET->new("127.0.0.1:$to")) or exit 1;
print $s $text; shutdown $s, 1; print <$s>"""


class Wrong(Exception):
    """A container did not do what its case says."""


def choose_engine() -> Docker | Buildah:
    working = (
        each for each in ("docker", "podman") if shutil.which(each) and subprocess.run([each, "info"], capture_output=True).returncode == 0
    )
    name = os.environ.get("ENGINE") or next(working, "buildah")
    if name in ("docker", "podman"):
        return Docker(name)
    if name != "buildah":
        sys.exit(f"ENGINE is {name} but must be docker, podman or buildah.")
    if os.geteuid() != 0:
        sys.exit("Without Docker or Podman, this test uses buildah and needs root.")
    return Buildah(WORK / "storage")


def execute(container: Container, *command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([*container.enter, *command], capture_output=True, text=True, timeout=PATIENCE_SECONDS)


def serves(container: Container, address: str, login: str) -> bool:
    request = f"set login 0 0 {len(login)}\r\n{login}\r\n{REQUEST}" if login else REQUEST
    return "VALUE greeting" in execute(container, "perl", "-e", CLIENT, address, request).stdout


def await_start(container: Container, case: Case) -> bool:
    """Returns true when the container serves, and false when it has ended."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while container.process.poll() is None:
        # Before its first line, the container may not have its own network yet. A load waits for the service by itself.
        if LOG.stat().st_size and (case.has_load() or serves(container, case.address, case.login)):
            return True
        if time.monotonic() > deadline:
            raise Wrong(f"it neither serves nor ends within {PATIENCE_SECONDS} s")
        time.sleep(1)
    return False


def use(container: Container, tool: str | Load) -> None:
    if isinstance(tool, Load):
        assert container.pid, "main leaves out the loads if nothing enforces the limit"
        if container.process.poll() is not None:
            raise Wrong(f"it has ended with {container.process.returncode} before {tool}")
        load = [sys.executable, "src/lab/container/loads.py", *tool.arguments.split()]
        done = subprocess.run(["nsenter", f"--net=/proc/{container.pid()}/ns/net", *load], capture_output=True, text=True)
    else:
        done = execute(container, "bash", "-o", "pipefail", "-c", tool)
    if done.returncode != 0:
        raise Wrong(f"{tool}: {done.stdout}{done.stderr}")


def check(engine: Docker | Buildah, case: Case) -> None:
    with LOG.open("w") as log, engine.start(case, log) as container:
        is_serving = await_start(container, case)
        if case.says:
            if is_serving or container.process.returncode == 0 or case.says not in LOG.read_text().rpartition("ringleader: ")[2]:
                raise Wrong(f'it must refuse to start, and say "{case.says}"')
        elif not is_serving:
            raise Wrong(f"it has ended with {container.process.returncode}")
        elif case.login and serves(container, case.address, ""):
            raise Wrong("it serves without the password")
        for tool in case.tools:
            use(container, tool)
    if case.says:
        check(engine, case.changed())


def main() -> None:
    os.chdir(ROOT)
    cases = [case for case in OWN + PUBLIC + LIMITS if re.search(os.environ.get("ONLY", ""), case.name)]
    if not cases:
        sys.exit("ONLY matches no name in src/lab/container/cases.py.")
    WORK.mkdir(parents=True, exist_ok=True)
    engine = choose_engine()
    engine.build()
    can_load = os.geteuid() == 0 and (isinstance(engine, Docker) or runc.can_limit_memory())
    wrong = skipped = 0
    for case in cases:
        if case.has_load() and not can_load:
            skipped += 1
            print(f"{case.name}: SKIPPED, because it needs root and an enforced memory limit", flush=True)
            continue
        try:
            check(engine, case)
            result = f'says "{case.says}", and serves after the change' if case.says else "serves"
        except Wrong as reason:
            wrong += 1
            result = f"WRONG: {reason}\n{LOG.read_text()}"
        print(f"{case.name}: {result}", flush=True)
    print(f"{len(cases) - wrong - skipped} of {len(cases)} cases passed.")
    sys.exit(wrong > 0)


if __name__ == "__main__":
    main()
