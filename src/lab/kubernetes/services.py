"""Stands in for DNS and kube-proxy."""
import contextlib
import os
import random
import socket
import struct
import time

from rig import GATE, GATE6, LOGS, RIG, Json, spawn, watch

DNS_SECONDS = int(os.environ["DNS_SECONDS"])
slices: dict[str, tuple[str, list[Json]]] = {}
addresses: dict[str, str] = {}


def on_slice(found: Json, is_gone: bool) -> None:
    meta = found["metadata"]
    service = f"{meta['labels']['kubernetes.io/service-name']}.{meta['namespace']}"
    slices[meta["uid"]] = service, [] if is_gone else found.get("endpoints") or []


def on_service(service: Json, is_gone: bool) -> None:
    meta, address = service["metadata"], service["spec"]["clusterIP"]
    addresses[f"{meta['name']}.{meta['namespace']}"] = "" if is_gone or address == "None" else address


def endpoints(service: str, host: str | None = None) -> list[str]:
    return [each["addresses"][0] for name, found in list(slices.values()) if name == service
            for each in found if each["conditions"].get("ready") and host in (None, each.get("hostname"))]


def copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def forward(client: socket.socket) -> None:
    dialled = client.getsockname()[0].removeprefix("::ffff:")
    ready = [ip for name, own in list(addresses.items()) if own == dialled for ip in endpoints(name)]
    with client, contextlib.suppress(OSError, IndexError), socket.create_connection((random.choice(ready), 11211)) as server:
        spawn(copy, client, server)
        copy(server, client)


def balance() -> None:
    """Passes connections to port 11211 of a Service on to a ready pod."""
    listener = socket.create_server(("", 11211), family=socket.AF_INET6, dualstack_ipv6=True)
    while True:
        spawn(forward, listener.accept()[0])


def look_up(labels: list[str]) -> list[str]:
    service = ".".join(labels[-5:-3])
    if labels[-3:] != ["svc", "corp", "test"] or len(labels) > 6:
        return []
    if len(labels) == 6:  # a case can deny the name of a pod
        return [] if (RIG / f"denied.{labels[0]}.{service}").exists() else endpoints(service, labels[0])
    return [addresses[service]] if addresses.get(service) else endpoints(service)


def serve_names(gate: str, family: socket.AddressFamily) -> None:
    """One cache for all pods keeps each answer, and each "no such name", for DNS_SECONDS. RFC 1035 §4.1 has the format."""
    port = socket.socket(family, socket.SOCK_DGRAM)
    port.bind((gate, 53))
    cache: dict[str, tuple[float, list[str]]] = {}
    while True:
        query, asker = port.recvfrom(512)
        with open(LOGS / "dns", "a") as log:
            print(asker[0], file=log)
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1:at + 1 + query[at]].decode().lower())
            at += query[at] + 1
        name = ".".join(labels)
        if name not in cache or cache[name][0] < time.time():
            cache[name] = time.time() + DNS_SECONDS, look_up(labels)
        found = cache[name][1]
        packed = [socket.inet_pton(socket.AF_INET6 if ":" in ip else socket.AF_INET, ip) for ip in found]
        kind = query[at + 2]
        answers = [struct.pack(">HHHIH", 0xC00C, kind, 1, 5, len(ip)) + ip for ip in packed if kind == {4: 1, 16: 28}[len(ip)]]
        header = query[:2] + struct.pack(">5H", 0x8580 if found else 0x8583, 1, len(answers), 0, 0)
        with contextlib.suppress(OSError):
            port.sendto(header + query[12:at + 5] + b"".join(answers), asker)


def start() -> None:
    spawn(serve_names, GATE, socket.AF_INET)
    spawn(serve_names, GATE6, socket.AF_INET6)
    spawn(balance)
    spawn(watch, "/api/v1/services", on_service)
    spawn(watch, "/apis/discovery.k8s.io/v1/endpointslices", on_slice)
