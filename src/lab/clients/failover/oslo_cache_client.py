import sys
import tempfile

from oslo_cache import core
from oslo_config import cfg
from trial import serve

DEFAULTS = """
memcache_servers = 127.0.0.1:11211
"""
RIGHT = """
memcache_servers = 127.0.0.1:11211
memcache_socket_timeout = 6
memcache_dead_retry = 0
"""

core.configure(cfg.CONF)
with tempfile.NamedTemporaryFile("w") as file:
    file.write("[cache]\nenabled = true\nbackend = oslo_cache.memcache_pool")
    file.write(DEFAULTS if sys.argv[1] == "defaults" else RIGHT)
    file.flush()
    cfg.CONF(["--config-file", file.name])
region = core.create_region()
core.configure_cache_region(cfg.CONF, region)
region.key_mangler = str  # the trial looks for the keys in the database


def put(key, value):
    region.set(key, value)  # does not say whether the value was stored
    return region.get(key) == value


serve(put, lambda key: region.get(key) or None)
