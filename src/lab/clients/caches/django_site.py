"""A Django site that caches its queries with cachalot, and keeps sessions, locks and limits in the same cluster. See run.py."""
import os
import sys

import django
from django.conf import settings

SERVER = {
    "BACKEND": "django.core.cache.backends.memcached.PyMemcacheCache",
    "LOCATION": sys.argv[1] + ":11211",
    "OPTIONS": {"timeout": 6, "retry_timeout": 0, "retry_attempts": 1000},
}
settings.configure(
    CACHES={"default": {**SERVER, "KEY_PREFIX": "pages"}, "kept": SERVER},
    SESSION_CACHE_ALIAS="kept",
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
    INSTALLED_APPS=["cachalot"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    SECRET_KEY="only for this trial",
    DEBUG=True,  # counts the queries that reach the database
)
django.setup()
from django.contrib.sessions.backends.cache import SessionStore  # noqa: E402: the settings come first
from django.core.cache import caches  # noqa: E402
from django.db import connection, models, reset_queries  # noqa: E402


class Article(models.Model):
    text = models.TextField()

    class Meta:
        app_label = "cachalot"


sessions: dict[str, str] = {}
texts: dict[int, str] = {}


def page(number: int, size: int) -> str:
    """Makes a query that differs for each number."""
    if size not in texts:
        texts[size] = Article.objects.create(id=size, text=os.urandom(size // 2).hex()).text
    reset_queries()
    if Article.objects.exclude(id=-number).get(id=size).text != texts[size]:
        return "error wrong text"
    return "miss" if connection.queries else "hit"


def keep(name: str) -> str:
    session = SessionStore()
    session["user"] = name
    session.create()
    sessions[name] = session.session_key
    caches["kept"].add(f"limit-{name}", 0, 3600)
    caches["kept"].incr(f"limit-{name}")
    return "kept" if caches["kept"].add(f"lock-{name}", "mine", 3600) else "error the lock is taken"


def check(name: str) -> str:
    has_session = SessionStore(sessions[name]).get("user") == name
    has_lock = not caches["kept"].add(f"lock-{name}", "of a rival", 3600)
    return "kept" if has_session and has_lock and caches["kept"].get(f"limit-{name}") == 1 else "lost"


def clear() -> str:
    caches["default"].clear()
    return "cleared"


with connection.schema_editor() as editor:
    editor.create_model(Article)
for line in sys.stdin:
    command, *words = line.split()
    try:
        answer = page(*map(int, words)) if command == "page" else {"keep": keep, "check": check, "clear": clear}[command](*words)
    except Exception as error:  # the user of a site would see an error page
        answer = f"error {error!r}"
    print(answer, flush=True)
