import sys

import memcache
from trial import serve

if sys.argv[1] == "defaults":
    client = memcache.Client(["127.0.0.1:11211"])
elif sys.argv[1] == "timeout":
    client = memcache.Client(["127.0.0.1:11211"], socket_timeout=6, dead_retry=0)
else:
    # page: begin
    client = memcache.Client(["10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211"], socket_timeout=6, dead_retry=10)
    # page: end

serve(client.set, client.get, client.add, client.incr)
