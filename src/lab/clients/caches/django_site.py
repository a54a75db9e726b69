"""A Django site with the recipe of the manual. It uses cachalot, allauth and REST framework if they are installed. See run.py."""
import os
import sys
from importlib.util import find_spec
from runpy import run_path
from urllib.parse import unquote

import django
import django_settings
from django.conf import settings
from django_recipe import key, lock, may_log_in
from ringleader import Transaction

HAS_CACHALOT = find_spec("cachalot")
HAS_LIMITERS = find_spec("allauth") and find_spec("rest_framework")
LIMITERS = ["django.contrib.auth", "django.contrib.contenttypes", "allauth", "allauth.account"]
settings.configure(
    **{name: value for name, value in vars(django_settings).items() if name.isupper()},
    INSTALLED_APPS=(["cachalot"] if HAS_CACHALOT else []) + (LIMITERS if HAS_LIMITERS else []),
    MIDDLEWARE=["allauth.account.middleware.AccountMiddleware"],
    ACCOUNT_RATE_LIMITS={"login_failed": "1/h/key"},
    REST_FRAMEWORK={"DEFAULT_THROTTLE_RATES": {"anon": "1/hour"}},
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
recipe = run_path("django_transaction.py", {"caches": caches, "Transaction": Transaction})


def page(number: int, size: int) -> str:
    """Makes a query that differs for each number."""
    if size not in texts:
        texts[size] = Article.objects.create(id=size, text=os.urandom(size // 2).hex()).text
    reset_queries()

    def query() -> str:
        return Article.objects.exclude(id=-number).get(id=size).text

    text = query() if HAS_CACHALOT else caches["default"].get_or_set(f"{django.__version__}-{number}", query)
    if text != texts[size]:
        return "error wrong text"
    return "miss" if connection.queries else "hit"


def keep(name: str) -> str:
    session = SessionStore()
    session["user"] = name
    session.create()
    sessions[name] = session.session_key
    return "kept" if lock(name) and all(may_log_in(name) for _ in range(3)) and all(ask_limiters(name)) else "error not kept"


def check(name: str) -> str:
    has_session = SessionStore(sessions[name]).get("user") == name
    return "kept" if has_session and not any([lock(name), may_log_in(name), *ask_limiters(name)]) else "lost"


def ask_limiters(name: str) -> list[bool]:
    """Returns whether allauth and REST framework allow an attempt. Both count in the default cache."""
    if not HAS_LIMITERS:
        return []
    from allauth.core import ratelimit
    from django.test import RequestFactory
    from rest_framework.throttling import AnonRateThrottle

    request = RequestFactory().post("/", REMOTE_ADDR=name)
    request.user = None
    return [bool(ratelimit.consume(request, action="login_failed", key=name)), AnonRateThrottle().allow_request(request, None)]


def attempt(name: str) -> str:
    return "passed" if may_log_in(unquote(name)) else "denied"


def try_lock(name: str) -> str:
    return "passed" if lock(unquote(name)) else "denied"


def transact(name: str) -> str:
    cache, whole_key = caches["kept"], recipe["whole_key"]
    a, b = key("a", unquote(name)), key("b", unquote(name))
    cache.set_many({a: 100, b: 100})
    Transaction(cache._cache).decr(whole_key(a), 60).incr(whole_key(b), 60).commit()
    has_moved = cache.get_many([a, b]) == {a: 40, b: 160}
    return "changed" if has_moved and recipe["delete_both"](a, b) and not cache.get_many([a, b]) else "missed"


def clear() -> str:
    caches["default"].clear()
    return "cleared"


COMMANDS = {"keep": keep, "check": check, "clear": clear, "attempt": attempt, "lock": try_lock, "transact": transact}
with connection.schema_editor() as editor:
    editor.create_model(Article)
for line in sys.stdin:
    command, *words = line.split()
    try:
        answer = page(*map(int, words)) if command == "page" else COMMANDS[command](*words)
    except Exception as error:  # the user of a site would see an error page
        answer = f"error {error!r}"
    print(answer, flush=True)
