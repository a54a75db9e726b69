"""The ways in which people start memcached."""
from dataclasses import dataclass, field, replace


@dataclass(frozen=True)
class Load:
    """The arguments of loads.py. A load needs root, and an engine that enforces the memory limit."""

    arguments: str


@dataclass(frozen=True)
class Case:
    """One container. It must serve. Or it must refuse with the words `says`, and serve after the `change` of its command."""

    name: str
    command: str = ""
    entrypoint: str = ""  # "command:" in Kubernetes
    user: str = ""
    env: dict[str, str] = field(default_factory=dict)
    memory_mib: int = 0
    is_read_only: bool = False
    address: str = "11211"  # a port, or the path of a socket
    login: str = ""  # user and password
    says: str = ""
    change: tuple[str, str] = ("", "")
    tools: tuple[str | Load, ...] = ()  # loads, and shell commands in the container, that must succeed afterwards

    def has_load(self) -> bool:
        return any(isinstance(tool, Load) for tool in self.tools)

    def changed(self) -> "Case":
        return replace(self, command=self.command.replace(*self.change, 1), says="")


def unit(name: str, script: str, user: str = "0", **more: object) -> Case:
    """A service on a server: it starts in / without the variables of the image."""
    return replace(Case(name, f"-c '{script}'", "sh", user, {"RINGLEADER_DATA": "", "RINGLEADER_LISTEN": ""}), **more)


PURE_CACHE = "memcached -m 256 --cache-prefix ''"
NODE = "--node 127.0.0.1:11211"
TOOLS = (
    f"ringleader keys {NODE} --prefix gr | grep greeting",
    f"ringleader backup {NODE} --out - | grep -ac greeting",
)
OWN = [
    Case("cache, read-only root", PURE_CACHE, is_read_only=True, tools=TOOLS),
    Case("any uid with group 0, read-only root", PURE_CACHE, user="1000680000:0", is_read_only=True, tools=TOOLS),
    Case(
        "proxy, read-only root",
        "sh -c 'memcached -p 11212 -m 16 --allow-proxies & exec ringleader proxy --servers 127.0.0.1:11212'",
        is_read_only=True,
    ),
    Case("entrypoint without flags", entrypoint="memcached"),
    Case("user: memcache", PURE_CACHE, user="memcache"),
    Case("root with -u memcache", PURE_CACHE + " -u memcache", user="0", tools=("grep 'Uid:.10001' /proc/1/status",)),
    Case("root with -u nobody", PURE_CACHE + " -u nobody", user="0", tools=("grep 'Uid:.65534' /proc/1/status",)),
    Case("directory of root", "--data /srv", user="1000", says="--data", change=("/srv", "/tmp/data")),
    Case("read-only directory", "--data /srv", user="0", is_read_only=True, says="--data", change=("/srv", "/var/lib/ringleader")),
]

# as in docs/operations.md, "In a container"
CACHE = "memcached -m 256 --cache-prefix pages: --flush-only-caches"
# The kernel kills a node only now and then if a tool takes too much. So the test also limits the memory of the tool itself.
SMALL_BACKUP = f"""ringleader backup {NODE} --out /var/lib/ringleader/backup &
    most=$(while grep RssAnon /proc/$!/status; do sleep 0.2; done | sort -nk 2 | tail -n 1 | tr -dc 0-9)
    wait $! && echo "The backup took $((most / 1024)) MiB of memory." && ((most < 90 * 1024))"""
LIMITS = [
    Case(
        "limit: the manual's cache is full, runs tools, and is killed",
        f"sh -c '{CACHE} -P /tmp/first.pid; exec {CACHE}'",
        memory_mib=700,
        tools=(
            Load("overfill 600"),
            f"ringleader status {NODE}",
            f"ringleader keys {NODE} --prefix session: | grep session:99",
            SMALL_BACKUP,
            "kill -9 $(</tmp/first.pid)",  # fails if the kernel has killed the node before
            Load("sessions"),
            Load("overfill 300"),
        ),
    ),
    Case(
        "limit: the proxy of deploy/compose has many clients with large values",
        "proxy --cluster main --servers 127.0.0.1:11212",
        memory_mib=256,
        tools=(Load("large-values"),),
    ),
]

NEEDS_DATA = {"says": "--data", "change": ("memcached", "memcached --data /tmp/items")}
USERS = "/home/memcache/users"
# from the compose files, charts and units of public projects
PUBLIC = [
    Case("Seafile", "-m 256", "memcached"),
    Case("helm/charts", "'-m 64' -o modern -v", "memcached"),
    Case("Gitea's chart", "'-m 64' -o modern -v", "memcached", user="1000"),
    Case("OpenStack-Helm", "-c 'exec memcached -v -p 11211 -U 0 -c 8192 -m 1024'", "bash"),
    Case(
        "Zulip",
        "sh -euc 'echo zulip@localhost:$MEMCACHED_PASSWORD >$MEMCACHED_SASL_PWDB; exec memcached -S'",
        env={"MEMCACHED_PASSWORD": "apple", "MEMCACHED_SASL_PWDB": USERS},
        login="zulip@localhost apple",
        says="-Y FILE",
        change=("-S", "-Y $MEMCACHED_SASL_PWDB"),
    ),
    Case("Mimir's chart", "'-m 512' -o modern '-I 5m' '-c 16384' -v '-u 11211'", memory_mib=614),
    Case("Grafana's jsonnet", "'-m 1024' '-I 1m' '-c 1024' -v", memory_mib=1536),
    Case("Sentry's chart", "memcached '-u memcached' '-p 11211' -v '-m 2048' '-I 26214400'"),
    Case("Xibo", "memcached -m 15", memory_mib=100),
    Case("a feed reader", "-I 64m -m 128m"),
    Case("a guide for chunks", "memcached -m 2048 -c 4096 -t 4 -I 5m", memory_mib=2048),
    Case("a Deployment with runAsUser", user="61000", memory_mib=1024),
    Case("a Deployment with 256Mi", memory_mib=256),
    Case(
        "Bitnami's variables",
        env={"MEMCACHED_CACHE_SIZE": "128", "MEMCACHED_USERNAME": "ann", "MEMCACHED_PASSWORD": "apple"},
        login="ann apple",
        says="-Y FILE",
        change=("", f"sh -c 'echo $MEMCACHED_USERNAME:$MEMCACHED_PASSWORD >{USERS}; exec memcached -Y {USERS}'"),
    ),
    unit("NEMO's memcached.conf", "memcached -m 128 -I 16m -p 11211 -u nobody -l 127.0.0.1", **NEEDS_DATA),
    unit(
        "Chef's unit",
        "memcached -m 64 -u nobody -c 1024 -I 1m -U 11211 -p 11211 -l 127.0.0.1 -v",
        says="-U 0",
        change=("-U 11211", "-U 0 --data /tmp/items"),  # the only case that needs two changes
    ),
    unit("supervisord", "memcached -s /tmp/socket -u www-data -m 64 -c 1024 -I 8m -v", address="/tmp/socket", **NEEDS_DATA),
    unit("Kolla", "memcached -v -l 127.0.0.1 -p 11211 -c 5000 -U 0", "nobody", **NEEDS_DATA),
    unit("a hoster's unit", "cd /tmp && memcached -A -m 32 -p 11211 -u www-data -l 127.0.0.1 -P memcached.pid", "www-data"),
    unit(
        "a script with two daemons",
        "cd /tmp && memcached -d -m 128 -p 11212 -P 1.pid && memcached -d -m 128 -p 11211 -P 2.pid && sleep 600",
        "www-data",
        **NEEDS_DATA,
    ),
]
