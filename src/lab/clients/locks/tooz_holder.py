"""Takes and releases locks with tooz, as run.py says."""
import sys
import uuid

from tooz import coordination

member = uuid.uuid4().hex.encode()
# page: begin
coordinator = coordination.get_coordinator("memcached://127.0.0.1:11211?lock_timeout=600", member)
# page: end
coordinator.start()

held = {}
for line in sys.stdin:
    command, name = line.split()
    try:
        if command == "lock":
            held[name] = coordinator.get_lock(name.encode())
            answer = "taken" if held[name].acquire(blocking=False) else "busy"
        else:
            answer = "released" if held[name].release() else "error not released"
    except Exception as e:
        answer = f"error {type(e).__name__} {e}".replace("\n", " ")
    print(answer, flush=True)
