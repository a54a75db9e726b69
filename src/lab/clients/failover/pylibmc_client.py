import sys

import pylibmc
from trial import serve

if sys.argv[1] == "defaults":
    client = pylibmc.Client(["127.0.0.1:11211"])
elif sys.argv[1] == "timeout":
    client = pylibmc.Client(["127.0.0.1:11211"], behaviors={"_poll_timeout": 6000, "retry_timeout": -1})
else:
    # page: begin
    client = pylibmc.Client(
        ["10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211"],
        behaviors={
            "distribution": "consistent",  # without it, a dead node is not left out
            "connect_timeout": 1000,
            "_poll_timeout": 6000,
            "remove_failed": 1,
            "failure_limit": 1,
            "retry_timeout": 1,
            "dead_timeout": 10,
        },
    )
    # page: end

serve(client.set, client.get, client.add, client.incr)
