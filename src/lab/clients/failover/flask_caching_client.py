from flask import Flask
from flask_caching import Cache
from trial import serve

CACHE_TYPE = "MemcachedCache"
CACHE_DEFAULT_TIMEOUT = 0  # no value may expire during the test
CACHE_MEMCACHED_SERVERS = ["127.0.0.1:11211"]

app = Flask(__name__)
app.config.from_object(__name__)
cache = Cache(app)
serve(cache.set, cache.get, cache.add, cache.cache.inc)
