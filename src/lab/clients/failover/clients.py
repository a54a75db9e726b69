"""The client libraries that are tried, what is known to go wrong with them, and how each is started."""
import os
import shutil
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from pathlib import Path

SOURCE = Path(__file__).resolve().parent
ROOT = SOURCE.parents[3]
WORK = ROOT / "target/clients/failover"
SCRIPTS = WORK / "scripts"
PYTHON = "/usr/bin/python3"  # the one that Debian installs packages for
JARS = "../../java/*"
USES = ("sessions", "sets", "locks", "counters")
IDLE_SECONDS = 10  # in place of the hour after which HAProxy closes an idle connection

# current.sh installs the current releases into these two places. All other clients are those of this machine.
SID = ROOT / "target/clients/sid"
CONDA = ROOT / "target/clients/conda"


@dataclass
class Client:
    name: str
    script: str
    version: str  # a command that prints it, and fails if the client is not there
    settings: str = ""  # the file that has them, if that is not the script
    prefix: str | None = ""  # what the client puts before a key; None if only the client knows
    uses: tuple[str, ...] = USES[1:]
    # For each use, what goes wrong with the recipe. The table shows it even if a run was lucky, and the test tolerates it.
    flaws: dict[str, set[str]] = field(default_factory=dict)
    silent_flaws: dict[str, set[str]] = field(default_factory=dict)  # the same, but only if a node hangs or is cut off
    default_flaws: dict[str, set[str]] = field(default_factory=dict)  # the same with the default settings, even through the proxy
    spins: bool = False  # whether the library loops forever if a connection ends during a write
    reconnect_seconds: int = 0  # how long the library may miss a new proxy, whatever its settings are
    place: Path | None = None  # SID or CONDA

    def releases(self, *places: Path) -> list["Client"]:
        """Returns this client in each of these places, and then that of this machine: the newest release first."""
        return [*(replace(self, place=place) for place in places), self]

    def log_name(self) -> str:
        return self.file_name() + (f"-{self.place.name}" if self.place else "")

    def placed(self, command: list[str]) -> list[str]:
        if self.place == SID:
            return ["unshare", f"--root={SID}", "--wd=/scripts", *command]
        return [word.replace(PYTHON, f"{CONDA}/bin/python") for word in command] if self.place == CONDA else command

    def file_name(self) -> str:
        return (self.settings or self.script).rpartition(".")[0]

    def find_version(self, scripts: Path) -> str:
        found = subprocess.run(self.placed(["sh", "-c", self.version]), capture_output=True, text=True, cwd=scripts, env=ENVIRONMENT)
        return found.stdout.strip() if found.returncode == 0 else ""

    def command(self, mode: str) -> list[str]:
        stem, _, kind = self.script.rpartition(".")
        starts = {
            "py": [PYTHON, self.script],
            "php": ["php", self.script],
            "rb": ["ruby", self.script],
            "js": ["node", self.script],
            "pl": ["perl", "-I.", self.script],
            "java": ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m", "-cp", f".:{JARS}", stem],
            "go": [f"./{self.log_name()}-go"],
            "c": [f"./{stem}-c"],
        }
        return self.placed([*starts[kind], mode])

    def environment(self, mode: str) -> dict[str, str]:
        if not self.settings:
            return ENVIRONMENT
        # a colon: besides the directory that PHP reads anyway
        return {**ENVIRONMENT, "PHP_INI_SCAN_DIR": f":{self.file_name()}-{mode}"}


ENVIRONMENT = {
    **os.environ,
    "GO111MODULE": "off",
    "GOPATH": "/usr/share/gocode",
    "NODE_PATH": str(ROOT / "target/clients/node_modules"),
    "PYTHONDONTWRITEBYTECODE": "1",
}
for name in ("MEMCACHE_SERVERS", "MEMCACHE_USERNAME", "MEMCACHE_PASSWORD"):
    ENVIRONMENT.pop(name, None)


def debian(package: str) -> str:
    return f"dpkg-query -W -f '${{source:Upstream-Version}}' {package}"


def npm(package: str) -> str:
    return f"node -p 'require(process.env.NODE_PATH + \"/{package}/package.json\").version'"


def jar(name: str) -> str:
    return f"ls {JARS} | sed -n 's/.*{name}-\\([0-9.]*\\)\\.jar/\\1/p' | grep ."


def php(extension: str) -> str:
    return f"php -r '$v = phpversion(\"{extension}\"); echo $v; exit($v ? 0 : 1);'"


def python(module: str, version: str) -> str:
    return f"{PYTHON} -c 'import {module}; print({version})'"


def ruby(library: str, version: str) -> str:
    return f"ruby -e 'require %q({library}); require %q(dalli); puts {version}'"


def perl(module: str) -> str:
    return f"perl -M{module} -e 'print {module}->VERSION'"


SESSIONS, SETS = ("sessions",), ("sets",)
LOSES_SESSIONS = {"sessions": {"lost", "undone"}}  # a failed read looks like a miss, and a failed write like a success
HIDES_ERRORS = {"locks": {"refused"}}  # add returns the same for an error as for a key that exists
# With noreply, each write counts as acknowledged at once, even a refused add. Commands of other connections overtake the write.
NEVER_WAITS = {"sets": {"lost", "undone", "failed"}, "locks": {"lost", "failed"}, "counters": {"failed"}}
# After a timeout of 100 ms, the write does not count as given up, so it may still take effect after a newer write.
HARDLY_WAITS = {"sets": {"undone", "failed"}, "locks": {"failed"}, "counters": {"failed"}}
DJANGO = python("django, pymemcache", "django.__version__")
CLIENTS = [
    *Client("Django", "django_client.py", DJANGO, prefix=":1:", uses=USES, flaws=LOSES_SESSIONS).releases(CONDA),
    Client("Flask-Caching", "flask_caching_client.py", debian("python3-flask-caching"), prefix="flask_cache_"),
    *Client("Laravel", "laravel_client.php", debian("php-illuminate-cache"), uses=USES, flaws=HIDES_ERRORS | LOSES_SESSIONS).releases(SID),
    Client("OpenStack oslo.cache", "oslo_cache_client.py", debian("python3-oslo.cache"), uses=SETS),
    *Client(
        "PHP sessions",
        "php_sessions.php",
        php("memcached"),
        "php_sessions_memcached.ini",
        prefix="memc.sess.key.",
        uses=SESSIONS,
        flaws={"sessions": {"lost"}},  # libmemcached reports an error of a get as a miss
    ).releases(SID),
    Client(
        "PHP sessions by PECL memcache",
        "php_sessions.php",
        php("memcache"),
        "php_sessions_memcache.ini",
        uses=SESSIONS,
        flaws=LOSES_SESSIONS,
    ),
    *Client(
        "Rails",
        "rails_client.rb",
        ruby("action_pack", "ActionPack.version"),
        uses=USES,
        flaws=HIDES_ERRORS,
        silent_flaws=LOSES_SESSIONS,
    ).releases(SID),
    *Client(
        "Symfony sessions", "symfony_sessions.php", debian("php-symfony-http-foundation"), uses=SESSIONS, flaws=LOSES_SESSIONS
    ).releases(SID),
    *Client(
        "Symfony Cache", "symfony_cache.php", debian("php-symfony-cache"), prefix=None, uses=SETS, flaws={"sets": {"lost", "undone"}}
    ).releases(SID),
    *Client("php-memcached", "php_memcached_client.php", php("memcached")).releases(SID),
    Client("PECL memcache", "php_memcache_client.php", php("memcache"), flaws=HIDES_ERRORS),
    *Client(
        "pymemcache", "pymemcache_client.py", python("pymemcache", "pymemcache.__version__"), default_flaws=NEVER_WAITS
    ).releases(CONDA),
    Client("aiomcache", "aiomcache_client.py", debian("python3-aiomcache"), spins=True, place=SID),
    Client("pylibmc", "pylibmc_client.py", python("pylibmc", "pylibmc.__version__")),
    Client("python-memcached", "python_memcached_client.py", python("memcache", "memcache.__version__"), flaws=HIDES_ERRORS),
    *Client("Dalli", "dalli_client.rb", ruby("dalli", "Dalli::VERSION")).releases(SID),
    *Client("Dalli with retries and safe forms", "dalli_safe_forms.rb", ruby("dalli", "Dalli::VERSION")).releases(SID),
    Client("memjs", "memjs_client.js", npm("memjs")),
    Client("memcached of npm", "npm_memcached_client.js", npm("memcached")),
    Client("memcache of npm", "npm_memcache_client.js", npm("memcache"), flaws=HIDES_ERRORS),
    Client("memcache-client", "memcache_client_client.js", npm("memcache-client")),
    Client("folsom", "Folsom.java", jar("folsom")),
    Client("spymemcached", "Spymemcached.java", jar("spymemcached")),
    Client("xmemcached", "Xmemcached.java", jar("xmemcached"), reconnect_seconds=2),
    *Client("gomemcache", "gomemcache.go", debian("golang-github-bradfitz-gomemcache-dev"), default_flaws=HARDLY_WAITS).releases(SID),
    Client("Cache::Memcached", "cache_memcached.pl", perl("Cache::Memcached"), flaws=HIDES_ERRORS),
    Client("Cache::Memcached::Fast", "cache_memcached_fast.pl", perl("Cache::Memcached::Fast")),
    Client("libmemcached", "libmemcached.c", debian("libmemcached-dev")),
]


def copy(files: Iterable[Path], scripts: Path, port: int) -> None:
    """Copies scripts into an empty directory, with this machine's addresses in place of those that the pages show."""
    shutil.rmtree(scripts, ignore_errors=True)
    scripts.mkdir(parents=True)
    for file in files:
        if file.is_file():
            (scripts / file.name).write_text(with_own_addresses(file.read_text(), port))


def with_own_addresses(text: str, port: int) -> str:
    return text.replace("10.0.0.", "127.0.1.").replace("11211", str(port))


def share_with_sid(scripts: Path) -> None:
    """Copies the scripts into the chroot, if there is one."""
    if os.access(SID, os.W_OK):
        shutil.rmtree(SID / "scripts", ignore_errors=True)
        shutil.copytree(scripts, SID / "scripts")


def prepare(scripts: Path, port: int) -> None:
    """Copies the scripts and compiles them."""
    copy([*SOURCE.iterdir(), ROOT / "deploy/haproxy.cfg", ROOT / "docs/transaction/ringleader.rb"], scripts, port)
    haproxy = scripts / "haproxy.cfg"
    haproxy.write_text(haproxy.read_text().replace(" 1h", f" {IDLE_SECONDS}s"))
    for client in CLIENTS:
        if client.settings:
            for mode, suffix in (("defaults", "_defaults"), ("timeout", "_timeout"), ("recipe", "")):
                directory = scripts / f"{client.file_name()}-{mode}"
                directory.mkdir(exist_ok=True)
                shutil.copy(scripts / f"{client.file_name()}{suffix}.ini", directory / "sessions.ini")
    for command in (
        *(f"javac -proc:none -cp '.:{JARS}' {client.script}" for client in CLIENTS if client.script.endswith(".java")),
        "go build -o gomemcache-go gomemcache.go",
        f"[ -d '{SID}' ] && GOPATH='{SID}/usr/share/gocode' go build -o gomemcache-sid-go gomemcache.go",
        "gcc -O1 -o libmemcached-c libmemcached.c -lmemcached",
    ):
        subprocess.run(command, shell=True, cwd=scripts, env=ENVIRONMENT, check=False)
    share_with_sid(scripts)
