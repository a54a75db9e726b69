package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ringleader.driver.StateMachineCheck;
import io.ringleader.lab.ringlet.Command.Verb;
import io.ringleader.lab.ringlet.Request.WriteId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the library's {@link StateMachineCheck} on a {@link Partition}. */
@Tag("slow")
class PartitionCheckTest {
    private static final List<Verb> WRITES = List.of(Verb.SET, Verb.ADD, Verb.CAS, Verb.INCR, Verb.DELETE);

    @Test
    void aPartitionSurvivesAllThatRaftCanDo() {
        assertThatNoException().isThrownBy(() -> StateMachineCheck.run(Partition::new, PartitionCheckTest::script));
    }

    /** Acts as some routers do: each opens a session, and repeats its writes until it has their replies. */
    private static void script(Random random, StateMachineCheck.Group group) {
        List<WriteId> lastWrites = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            String key = "k" + random.nextInt(3);
            if (lastWrites.isEmpty() || random.nextInt(15) == 0) {
                byte[] session = group.submit(withoutId(Verb.OPEN_SESSION, key));
                lastWrites.add(new WriteId(Long.parseLong(new String(session, ISO_8859_1)), 0));
            }
            String item = new String(group.read(withoutId(Verb.GETS, key)), ISO_8859_1);
            Verb verb = WRITES.get(random.nextInt(WRITES.size()));
            long number = verb == Verb.CAS && random.nextBoolean() ? versionOf(item) : random.nextInt(9);
            int router = random.nextInt(lastWrites.size());
            lastWrites.set(router, lastWrites.get(router).next());
            Command write = new Command(verb, key, random.nextInt(9), number, Integer.toString(i));
            group.submitUntilKnown(new Request(lastWrites.get(router), write).encode());
        }
    }

    private static byte[] withoutId(Verb verb, String key) {
        return new Request(WriteId.NONE, Command.of(verb, key)).encode();
    }

    /** The reply is "VALUE KEY FLAGS LENGTH VERSION" and the value, or empty. */
    private static long versionOf(String reply) {
        return reply.isEmpty() ? 0 : Long.parseLong(reply.split("\\s+")[4]);
    }
}
