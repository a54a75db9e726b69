import sys

import django
from django.conf import settings
from django.core.cache import cache
from django.http import HttpResponse
from django.test import Client
from django.urls import path
from trial import serve

SERVER = {"BACKEND": "django.core.cache.backends.memcached.PyMemcacheCache", "LOCATION": "127.0.0.1:11211"}
SETTINGS = {
    "defaults": {},
    "timeout": {"OPTIONS": {"timeout": 6, "retry_timeout": 0, "dead_timeout": 0}},
    # otherwise pymemcache would leave out its only address for a while
    "recipe": {"OPTIONS": {"timeout": 6, "retry_timeout": 0, "retry_attempts": 1000}},
}


def page(request):
    request.session["visits"] = request.session.get("visits", 0) + 1
    return HttpResponse(request.session["visits"])


def visit(cookie):
    response = Client().get("/", HTTP_COOKIE=f"sessionid={cookie}")
    return f"{response.cookies['sessionid'].value} {int(response.content)}"


def put(key, value):
    cache.set(key, value, None)  # returns nothing, and raises an exception if it fails
    return True


settings.configure(
    CACHES={"default": {**SERVER, **SETTINGS[sys.argv[1]]}},
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    ROOT_URLCONF=__name__,
    SECRET_KEY="trial",
)
django.setup()
urlpatterns = [path("", page)]
serve(put, cache.get, lambda key, value: cache.add(key, value, None), cache.incr, visit)
