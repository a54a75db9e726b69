import sys

from trial import serve

if sys.argv[1] == "defaults":
    import memcache

    client = memcache.Client(["10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211"])
else:
    # page: begin
    import memcache

    client = memcache.Client(
        ["10.0.0.1:11211", "10.0.0.2:11211", "10.0.0.3:11211"],
        socket_timeout=6,
        flush_on_reconnect=0,  # 1 would empty the database
    )
    # page: end

serve(client.set, client.get)
