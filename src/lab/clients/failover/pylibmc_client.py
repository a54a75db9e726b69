import sys

from trial import serve

if sys.argv[1] == "defaults":
    import pylibmc

    client = pylibmc.Client(["10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211"])
else:
    # page: begin
    import pylibmc

    client = pylibmc.Client(
        ["10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211"],
        behaviors={
            "distribution": "consistent",  # without it, a dead node is not left out
            "connect_timeout": 1000,
            "receive_timeout": 6000000,
            "remove_failed": 1,
            "failure_limit": 1,
            "retry_timeout": 1,
            "dead_timeout": 60,
        },
    )
    # page: end

serve(client.set, client.get)
