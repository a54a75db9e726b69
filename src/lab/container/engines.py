"""Builds the image and starts containers. A container has no network but its own loopback."""
import contextlib
import json
import os
import shlex
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO

import runc
from cases import Case

IMAGE = "localhost/ringleader-test"
BUILD = ["-t", IMAGE, "-f", "deploy/Containerfile", "target/package"]


@dataclass
class Container:
    process: subprocess.Popen[bytes]
    enter: list[str]  # the words before a command that runs in the container
    pid: Callable[[], int] | None = None  # of the first process, as the host sees it; None in a chroot


def output(*command: str) -> str:
    return subprocess.check_output(command, text=True).strip()


class Docker:
    """Docker, or Podman, which has the same commands."""

    def __init__(self, program: str) -> None:
        self.program = program

    def build(self) -> None:
        subprocess.run([self.program, "build", *BUILD], check=True)

    @contextlib.contextmanager
    def start(self, case: Case, log: IO[str]) -> Iterator[Container]:
        options = ["--network=none", *(f"--env={name}={value}" for name, value in case.env.items())]
        if case.entrypoint:
            options.append(f"--entrypoint={case.entrypoint}")
        if case.user:
            options.append(f"--user={case.user}")
        if case.memory_mib:
            options.append(f"--memory={case.memory_mib}m")
        if case.is_read_only:
            options += ["--read-only", "--read-only-tmpfs=false"] if self.program == "podman" else ["--read-only"]
        name = output(self.program, "create", *options, IMAGE, *shlex.split(case.command))
        with subprocess.Popen([self.program, "start", "--attach", name], stdout=log, stderr=log) as process:
            try:
                yield Container(
                    process, [self.program, "exec", name], lambda: int(output(self.program, "inspect", "--format={{.State.Pid}}", name))
                )
            finally:
                subprocess.run([self.program, "kill", name], capture_output=True)
                process.wait()
                output(self.program, "rm", "--force", "--volumes", name)


class Buildah:
    """Builds on stand-ins for the base images, and starts the image with unshare and chroot.

    A case with a memory limit runs in runc. If runc cannot enforce limits here, the node only sees the limit.
    """

    def __init__(self, storage: Path) -> None:
        self.storage = storage
        self.buildah = ["buildah", "--root", str(storage), "--runroot", f"{storage}-run"]

    def build(self) -> None:
        subprocess.run([Path(__file__).with_name("stand-ins.sh"), self.storage], check=True)
        subprocess.run([*self.buildah, "build", "--pull-never", "--isolation=chroot", *BUILD], check=True)
        output(*self.buildah, "rmi", "--prune")
        if runc.can_limit_memory():
            subprocess.run(["src/lab/bin/install.sh", "runc"], check=True)
        else:
            print("Memory limits are not enforced, because the kernel has no control groups of version 1 for memory.", file=sys.stderr)

    @contextlib.contextmanager
    def start(self, case: Case, log: IO[str]) -> Iterator[Container]:
        image = json.loads(output(*self.buildah, "inspect", "--type=image", IMAGE))["OCIv1"]["config"]
        words = shlex.split(case.command)
        command = [case.entrypoint, *words] if case.entrypoint else image["Entrypoint"] + (words or image["Cmd"])
        user = case.user + ":0" if case.user.isdigit() else case.user or image["User"]
        variables = image["Env"] + [f"{name}={value}" for name, value in case.env.items()]
        name = output(*self.buildah, "from", "--pull-never", IMAGE)
        try:
            first = runc.Process(Path(output(*self.buildah, "mount", name)), user, variables, command, list(image["Volumes"]))
            start = self.in_runc if case.memory_mib and runc.can_limit_memory() else self.in_chroot
            with start(case, first, log) as container:
                yield container
        finally:
            output(*self.buildah, "rm", name)

    @contextlib.contextmanager
    def in_runc(self, case: Case, first: runc.Process, log: IO[str]) -> Iterator[Container]:
        with runc.Bundle(self.storage.parent, first, case.memory_mib, case.is_read_only) as bundle:
            yield Container(bundle.start(log), bundle.command("exec"), bundle.pid)

    @contextlib.contextmanager
    def in_chroot(self, case: Case, first: runc.Process, log: IO[str]) -> Iterator[Container]:
        chroot = ["env", "-i", *first.variables, "chroot", f"--userspec={first.user}", str(first.root)]
        script = "; ".join([*self.preparation(case, first.volumes), 'exec "$@"'])
        unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "sh", "-ec", script, str(first.root)]
        process = subprocess.Popen([*unshare, *chroot, *first.command], stdout=log, stderr=log, start_new_session=True)
        spaces = f"/proc/{process.pid}/ns"
        nsenter = ["nsenter", f"--net={spaces}/net", f"--mount={spaces}/mnt", f"--pid={spaces}/pid_for_children"]
        try:
            yield Container(process, nsenter + chroot)
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    @staticmethod
    def preparation(case: Case, volumes: list[str]) -> list[str]:
        """Returns shell commands, in which $0 is the root of the container."""
        steps = ["ip link set lo up", 'mount --bind "$0" "$0"', 'cd "$0"', "mount -t proc none proc", "mount --bind /dev dev"]
        steps += [f"mount --bind .{volume} .{volume}" for volume in volumes]
        if case.memory_mib:
            limits = "sys/fs/cgroup/memory.max >sys/fs/cgroup/memory/memory.limit_in_bytes"
            steps += ["mkdir -p sys/fs/cgroup/memory", f"echo {case.memory_mib << 20} | tee {limits}"]
        if case.is_read_only:
            steps.append('mount -o remount,bind,ro "$0"')
        return steps
