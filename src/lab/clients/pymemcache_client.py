"""pymemcache: text protocol. Arguments: host port."""
import re
import sys

from check import check, finish
from pymemcache.client.base import Client

client = Client((sys.argv[1], int(sys.argv[2])), timeout=20, connect_timeout=20, default_noreply=False)
client.delete_many(["py-a", "py-b", "py-n", "py-large"])
check("add", client.add("py-a", b"1"), True)
check("add again", client.add("py-a", b"2"), False)
check("replace", client.replace("py-a", b"3"), True)
check("replace missing", client.replace("py-b", b"3"), False)
check("append", client.append("py-a", b"4"), True)
check("prepend", client.prepend("py-a", b"2"), True)
check("get", client.get("py-a"), b"234")
check("get missing", client.get("py-b"), None)
value, unique = client.gets("py-a")
check("gets", value, b"234")
check("cas", client.cas("py-a", b"x", unique), True)
check("cas again", client.cas("py-a", b"y", unique), False)
check("cas missing", client.cas("py-b", b"y", unique), None)
check("set_many", client.set_many({"py-a": b"a", "py-b": b"b"}), [])
check("get_many", client.get_many(["py-a", "py-b", "py-n"]), {"py-a": b"a", "py-b": b"b"})
check("gets_many", sorted(client.gets_many(["py-a", "py-b"])), ["py-a", "py-b"])
check("incr missing", client.incr("py-n", 1), None)
client.set("py-n", b"10")
check("incr", client.incr("py-n", 5), 15)
check("decr", client.decr("py-n", 20), 0)
check("touch", client.touch("py-n", 100), True)
check("touch missing", client.touch("py-none", 100), False)
check("delete", client.delete("py-n"), True)
check("delete again", client.delete("py-n"), False)
client.set("py-q", b"quiet", noreply=True)
check("after noreply", client.get("py-q"), b"quiet")
large = bytes(range(256)) * 3600
check("set large", client.set("py-large", large), True)
check("get large", client.get("py-large"), large)
check("expired at once", (client.set("py-a", b"x", expire=-1), client.get("py-a")), (True, None))
check("version", bool(re.search(rb"[0-9]+\.[0-9]+\.[0-9]+$", client.version())), True)
check("stats", b"pid" in client.stats(), True)
check("flush_all", client.flush_all(), True)
check("after flush_all", client.get("py-b"), None)
transaction = "set py-a 0 0 1\r\n1\r\nadd py-b 0 0 1\r\n2\r\n"
check("transaction", client.append("ringleader:transaction", transaction), True)
check("transaction again", client.append("ringleader:transaction", transaction), False)
check("after it", client.get_many(["py-a", "py-b"]), {"py-a": b"1", "py-b": b"2"})
long = "set py-a 0 0 30000\r\n" + "x" * 30000 + "\r\n"
check("long transaction", client.append("ringleader:transaction", long), True)
client.quit()
finish()
