"""What the stand-ins share: the API server of run.sh, and threads."""
import http.client
import json
import os
import ssl
import subprocess
import threading
import time
from pathlib import Path
from typing import Any, Callable

Json = dict[str, Any]
RIG, LOGS, GATE = Path(os.environ["RIG"]), Path(os.environ["LOGS"]), "10.244.0.1"
GATE6 = "fd00:244::1"
HOST = "kubernetes.io/hostname"
TLS = ssl.create_default_context(cafile=RIG / "apiserver.crt")
TOKEN = (RIG / "tokens").read_text().split(",")[0]


def spawn(work: Callable[..., object], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def sh(script: str) -> str:
    return subprocess.run(["sh", "-ec", script], stdout=subprocess.PIPE, text=True).stdout


def now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def request(method: str, path: str, body: Json | None = None) -> http.client.HTTPResponse:
    link = http.client.HTTPSConnection(GATE, 6443, context=TLS)
    kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
    link.request(method, path, json.dumps(body) if body else None, {"Authorization": "Bearer " + TOKEN, "Content-Type": kind})
    return link.getresponse()


def api(method: str, path: str, body: Json | None = None) -> Json:
    """Returns an empty object after a failure."""
    reply = request(method, path, body)
    answer: Json = json.load(reply)
    if reply.status >= 300 and reply.status not in (404, 409):
        print(now(), method, path, answer.get("message"))
    return answer if reply.status < 300 else {}


def watch(path: str, handle: Callable[[Json, bool], None]) -> None:
    """Passes on each changed object, and whether it is gone."""
    while True:
        for event in map(json.loads, request("GET", path + "?watch=1&timeoutSeconds=86400")):
            if event["type"] != "ERROR":
                handle(event["object"], event["type"] == "DELETED")
