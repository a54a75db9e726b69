import sys

import pylibmc
from flask import Flask
from flask_caching import Cache
from trial import serve

CACHE_TYPE = "MemcachedCache"
CACHE_DEFAULT_TIMEOUT = 0  # no value may expire during the test
CACHE_MEMCACHED_SERVERS = ["127.0.0.1:11211"]
if sys.argv[1] != "defaults":
    CACHE_MEMCACHED_SERVERS = pylibmc.Client(["127.0.0.1:11211"], behaviors={"_poll_timeout": 6000, "retry_timeout": -1})

app = Flask(__name__)
app.config.from_object(__name__)
cache = Cache(app)
serve(cache.set, cache.get, cache.add, cache.cache.inc)
