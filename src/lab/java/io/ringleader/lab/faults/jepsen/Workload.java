package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.workload.Clients;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Chooses the next commands of all clients of a run. Any thread may use this interface. */
interface Workload {
    /** What one client remembers of its answers. Only this client uses it. */
    final class Memory {
        /** For each key, the CAS id in the last read of this client. */
        final Map<String, Long> casIds = new HashMap<>();
        /** For each key, the value in the last read of this client. */
        final Map<String, String> values = new HashMap<>();
        /** Keys that were missing when this client last wanted to change them. */
        final Set<String> missing = new HashSet<>();

        /** Remembers the values and CAS ids of a read, and forgets older ones. A missing key has an empty value. */
        void read(Invocation request, List<Heard> heard) {
            values.clear();
            for (int i = 0; i < heard.size(); i++) {
                String key = request.key(i);
                if (heard.get(i).is(Status.HIT)) {
                    values.put(key, heard.get(i).answer().value());
                    casIds.put(key, heard.get(i).answer().cas());
                } else if (heard.get(i).is(Status.MISS)) {
                    values.put(key, "");
                    casIds.remove(key);
                }
            }
        }
    }

    Invocation next(Random random, Memory memory);

    /** Further clients, which are not in the history. */
    default List<Clients> sideClients(RealTarget cluster, Random random, Coverage coverage) {
        return List.of();
    }

    /** Receives the answers, one for each operation of the request. */
    void heard(Invocation request, List<Heard> heard, Memory memory);

    /** All keys that were used. */
    List<String> keys();

    /** By how much an item may seem to expire too early or too late in {@code MemcachedModel}. */
    default long toleranceMillis() {
        return 0;
    }
}
