import sys

import django
from django.conf import settings
from trial import serve

if sys.argv[1] == "defaults":
    CACHES = {
        "default": {
            "BACKEND": "django.core.cache.backends.memcached.PyMemcacheCache",
            "LOCATION": ["10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211"],
        }
    }
else:
    CACHES = {
        "default": {
            "BACKEND": "django.core.cache.backends.memcached.PyMemcacheCache",
            "LOCATION": "127.0.0.1:11211",
            # otherwise pymemcache would leave out its only address for a while
            "OPTIONS": {"timeout": 6, "retry_timeout": 0, "retry_attempts": 1000},
        }
    }

settings.configure(CACHES=CACHES)
django.setup()
from django.core.cache import cache  # noqa: E402: the settings come first

# set gives nothing back, and an exception if it fails
serve(lambda key, value: cache.set(key, value, None) is None, cache.get, lambda key, value: cache.add(key, value, None), cache.incr)
