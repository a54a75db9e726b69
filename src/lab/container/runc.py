"""Runs a container in runc, with a memory limit that the kernel enforces. Needs root."""
import json
import os
import shutil
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import IO


@dataclass(frozen=True)
class Process:
    """The first process of a container."""

    root: Path
    user: str  # for runc, the numbers of user and group, with a colon between them
    variables: list[str]
    command: list[str]
    volumes: list[str]


def can_limit_memory() -> bool:
    """With version 2 of control groups, no limit is possible below a group that has processes, such as the group of this program."""
    return ":memory:" in Path("/proc/self/cgroup").read_text() and os.access("/sys/fs/cgroup/memory", os.W_OK)


class Bundle:
    """The files of runc for one container. At the end of the "with", the container and its control groups are deleted."""

    def __init__(self, parent: Path, first: Process, memory_mib: int, is_read_only: bool) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="runc.", dir=parent))
        self.name = f"ringleader-container-{os.getpid()}"
        self.process: subprocess.Popen[bytes] | None = None
        subprocess.run(["runc", "spec"], cwd=self.directory, check=True)
        file = self.directory / "config.json"
        spec = json.loads(file.read_text())
        uid, gid = map(int, first.user.split(":"))
        spec["process"].update(terminal=False, user={"uid": uid, "gid": gid}, args=first.command, env=first.variables, rlimits=[])
        spec["root"] = {"path": str(first.root), "readonly": is_read_only}
        spec["mounts"] += [
            {"destination": volume, "type": "bind", "source": f"{first.root}{volume}", "options": ["rbind"]} for volume in first.volumes
        ]
        # A relative path puts the control groups below those of this process.
        spec["linux"].update(cgroupsPath=self.name, resources={"memory": {"limit": memory_mib << 20}})
        file.write_text(json.dumps(spec))

    def command(self, *words: str) -> list[str]:
        return ["runc", "--root", str(self.directory / "state"), *words, self.name]

    def start(self, log: IO[str]) -> subprocess.Popen[bytes]:
        run = self.command("run", "--bundle", str(self.directory))
        self.process = subprocess.Popen(run, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        return self.process

    def pid(self) -> int:
        return int(json.loads(subprocess.check_output(self.command("state")))["pid"])

    def __enter__(self) -> "Bundle":
        return self

    def __exit__(self, *failure: object) -> None:
        subprocess.run(self.command("delete", "--force"), capture_output=True)  # fails if the container has ended
        if self.process:
            self.process.wait()
        shutil.rmtree(self.directory)
