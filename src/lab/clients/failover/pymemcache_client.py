import sys

from pymemcache.client.hash import HashClient
from trial import serve

if sys.argv[1] == "defaults":
    client = HashClient(["127.0.0.1:11211"])
elif sys.argv[1] == "timeout":
    client = HashClient(["127.0.0.1:11211"], timeout=6, default_noreply=False, retry_timeout=0, dead_timeout=0)
else:
    # page: begin
    client = HashClient(
        ["10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211"],
        connect_timeout=1,
        timeout=6,
        retry_attempts=0,  # a node that fails is left out at once
        dead_timeout=10,
        default_noreply=False,  # or writes are lost without an error
    )
    # page: end

serve(client.set, client.get, client.add, client.incr)
