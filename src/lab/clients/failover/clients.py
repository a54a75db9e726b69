"""The client libraries that are tried, how each is made ready and started, and which of its lines docs/clients.md shows."""
import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

SOURCE = Path(__file__).resolve().parent
PYTHON = "/usr/bin/python3"  # the one that Debian installs packages for
JARS = "../../java/*"


@dataclass
class Client:
    name: str
    script: str
    version: str  # a command that prints it, and fails if the client is not there
    settings: str = ""  # the file that has them, if that is not the script
    prefix: str = ""  # what the client puts before a key; None if only the client knows
    application: bool = False  # whether its row is in the table of applications, and its settings are for HAProxy
    advised: bool = True  # whether there are settings with which no write is undone

    def file_name(self):
        return (self.settings or self.script).rpartition(".")[0]

    def find_version(self, scripts):
        found = subprocess.run(self.version, shell=True, capture_output=True, text=True, cwd=scripts, env=ENVIRONMENT)
        return found.stdout.strip() if found.returncode == 0 else ""

    def command(self, mode):
        stem, _, kind = self.script.rpartition(".")
        starts = {
            "py": [PYTHON, self.script],
            "php": ["php", self.script],
            "rb": ["ruby", self.script],
            "js": ["node", self.script],
            "pl": ["perl", "-I.", self.script],
            "java": ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m", "-cp", f".:{JARS}", stem],
            "go": [f"./{stem}-go"],
            "c": [f"./{stem}-c"],
        }
        return [*starts[kind], mode]

    def environment(self, mode):
        if not self.settings:
            return ENVIRONMENT
        # a colon: besides the directory that PHP reads anyway
        return {**ENVIRONMENT, "PHP_INI_SCAN_DIR": f":{self.file_name()}-{mode}"}


ENVIRONMENT = {
    **os.environ,
    "GO111MODULE": "off",
    "GOPATH": "/usr/share/gocode",
    "NODE_PATH": str(SOURCE.parents[3] / "target/clients/node_modules"),
    "PYTHONDONTWRITEBYTECODE": "1",
}
for name in ("MEMCACHE_SERVERS", "MEMCACHE_USERNAME", "MEMCACHE_PASSWORD"):
    ENVIRONMENT.pop(name, None)


def debian(package):
    return f"dpkg-query -W -f '${{source:Upstream-Version}}' {package}"


def npm(package):
    return f"node -p 'require(\"{package}/package.json\").version'"


def jar(name):
    return f"ls {JARS} | sed -n 's/.*{name}-\\([0-9.]*\\)\\.jar/\\1/p' | grep ."


def php(extension):
    return f"php -r '$v = phpversion(\"{extension}\"); echo $v; exit($v ? 0 : 1);'"


def python(module, version):
    return f"{PYTHON} -c 'import {module}; print({version})'"


def ruby(library, version):
    return f"ruby -e 'require %q({library}); require %q(dalli); puts {version}'"


def perl(module):
    return f"perl -M{module} -e 'print {module}->VERSION'"


CLIENTS = [
    Client("php-memcached", "php_memcached_client.php", php("memcached")),
    Client(
        "PHP sessions",
        "php_sessions.php",
        php("memcached"),
        settings="php_sessions_memcached.ini",
        prefix="memc.sess.key.",
        application=True,
    ),
    Client("PECL memcache", "php_memcache_client.php", php("memcache")),
    Client(
        "PHP sessions by PECL memcache",
        "php_sessions.php",
        php("memcache"),
        settings="php_sessions_memcache.ini",
        advised=False,
    ),
    Client("Laravel", "laravel_client.php", debian("php-illuminate-cache"), application=True),
    Client("Symfony Cache", "symfony_cache.php", debian("php-symfony-cache"), prefix=None, application=True, advised=False),
    Client("Flask-Caching", "flask_caching_client.py", debian("python3-flask-caching"), prefix="flask_cache_", application=True),
    Client("OpenStack oslo.cache", "oslo_cache_client.py", debian("python3-oslo.cache"), application=True),
    Client("pymemcache", "pymemcache_client.py", python("pymemcache", "pymemcache.__version__")),
    Client("Django", "django_client.py", python("django, pymemcache", "django.__version__"), prefix=":1:", application=True),
    Client("pylibmc", "pylibmc_client.py", python("pylibmc", "pylibmc.__version__")),
    Client("python-memcached", "python_memcached_client.py", python("memcache", "memcache.__version__")),
    Client("Dalli", "dalli_client.rb", ruby("dalli", "Dalli::VERSION")),
    Client("Rails", "rails_client.rb", ruby("active_support", "ActiveSupport.version"), application=True),
    Client("memjs", "memjs_client.js", npm("memjs")),
    Client("memcached of npm", "npm_memcached_client.js", npm("memcached")),
    Client("memcache-client", "memcache_client_client.js", npm("memcache-client")),
    Client("spymemcached", "Spymemcached.java", jar("spymemcached")),
    Client("xmemcached", "Xmemcached.java", jar("xmemcached")),
    Client("gomemcache", "gomemcache.go", debian("golang-github-bradfitz-gomemcache-dev")),
    Client("Cache::Memcached", "cache_memcached.pl", perl("Cache::Memcached")),
    Client("Cache::Memcached::Fast", "cache_memcached_fast.pl", perl("Cache::Memcached::Fast")),
    Client("libmemcached", "libmemcached.c", debian("libmemcached-dev")),
]


def copy(files, scripts, port):
    """Copies scripts into an empty directory, with this machine's addresses in place of those that the pages show."""
    shutil.rmtree(scripts, ignore_errors=True)
    scripts.mkdir(parents=True)
    for file in files:
        if file.is_file():
            text = file.read_text().replace("10.0.0.", "127.0.1.").replace("11211", str(port))
            (scripts / file.name).write_text(text)


def prepare(scripts, port):
    """Copies the scripts and compiles them."""
    copy(SOURCE.iterdir(), scripts, port)
    for client in CLIENTS:
        if client.settings:
            for mode, suffix in (("defaults", "_defaults"), ("right", "")):
                directory = scripts / f"{client.file_name()}-{mode}"
                directory.mkdir()
                shutil.copy(scripts / f"{client.file_name()}{suffix}.ini", directory / "sessions.ini")
    for command in (
        f"javac -proc:none -cp '{JARS}' *.java",
        "go build -o gomemcache-go gomemcache.go",
        "gcc -O1 -o libmemcached-c libmemcached.c -lmemcached",
    ):
        subprocess.run(command, shell=True, cwd=scripts, env=ENVIRONMENT, check=False)
