"""Carries out on a client what the trial says, line by line: set KEY VALUE, get KEY."""
import sys


def serve(put, get):
    for line in sys.stdin:
        command, key, *value = line.split()
        try:
            if command == "set":
                answer = "ok" if put(key, value[0]) else "error not stored"
            else:
                found = get(key)
                answer = "miss" if found is None else "value " + (found.decode() if isinstance(found, bytes) else found)
        except Exception as e:
            answer = f"error {type(e).__name__} {e}".replace("\n", " ")
        print(answer, flush=True)
