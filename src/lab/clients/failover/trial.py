"""Executes the commands of users.py with a client library."""
import sys


def serve(put, get, add=None, incr=None, visit=None):
    writes = {"set": put, "add": add, "incr": lambda key: incr(key, 1)}
    for line in sys.stdin:
        command, key, *value = line.split()
        try:
            if command in writes:
                answer = "ok" if writes[command](key, *value) else "refused"
            else:
                found = get(key) if command == "get" else visit(key)
                answer = "miss" if found is None else "value " + (found.decode() if isinstance(found, bytes) else found)
        except Exception as e:
            answer = f"error {type(e).__name__} {e}".replace("\n", " ")
        print(answer, flush=True)
