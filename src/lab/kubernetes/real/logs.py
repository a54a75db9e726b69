"""Copies the output of all containers to $LOGS, under the same names as the stand-ins. A kubelet deletes a log with its pod."""
import os
import time
from pathlib import Path

RIG, LOGS = Path(os.environ["RIG"]), Path(os.environ["LOGS"])


class Log:
    def __init__(self, path: Path) -> None:
        space, pod, _ = path.parent.parent.name.split("_")
        container = path.parent.name
        self.copy = LOGS / f"{space}.{pod if container == 'ringleader' else container}"
        self.source, self.rest = path.open("rb"), b""

    def follow(self) -> None:
        """containerd puts three words before each line: the time, the stream and a flag."""
        *lines, self.rest = (self.rest + self.source.read()).split(b"\n")
        if lines:
            with self.copy.open("ab") as copy:
                copy.write(b"".join(line.split(b" ", 3)[-1] + b"\n" for line in lines))


logs: dict[Path, Log] = {}
while True:
    try:
        for found in RIG.glob("machine-*/log/pods/*/*/*.log"):
            if found not in logs:
                logs[found] = Log(found)
    except FileNotFoundError:
        pass  # a kubelet has just deleted a pod
    for log in logs.values():
        log.follow()
    time.sleep(0.3)
