package io.ringleader.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link StateMachineCheck} passes machines that are right, even if they are unusual. */
@Tag("slow")
class RightMachinesTest {
    @Test
    void aQueueWithSessionsPasses() {
        assertPasses(() -> new Jobs(Jobs.Mistake.NONE), Jobs::script);
    }

    @Test
    void aScriptWithoutCallsPasses() {
        assertPasses(Register::new, (random, group) -> {});
    }

    @Test
    void aScriptWithOnlyQuestionsPasses() {
        assertPasses(Register::new, (random, group) -> group.read(new byte[0]));
    }

    @Test
    void nullResultsPass() {
        class Silent extends Register {
            @Override
            public byte[] query(byte[] question) {
                return null;
            }
        }
        assertPasses(Silent::new, (random, group) -> {
            assertThat(group.submitUntilKnown(new byte[1])).isNull();
            assertThat(group.read(new byte[1])).isNull();
        });
    }

    @Test
    void aQueryThatThrowsPassesIfTheScriptExpectsIt() {
        class Strict extends Register {
            @Override
            public byte[] query(byte[] question) {
                throw new IllegalStateException(this + " has no answer.");
            }
        }
        assertPasses(Strict::new, (random, group) -> {
            group.submit(new byte[1]);
            assertThatIllegalStateException().isThrownBy(() -> group.read(new byte[0]));
        });
    }

    @Test
    void aScriptMayReuseItsArrays() {
        assertPasses(Register::new, (random, group) -> {
            byte[] command = new byte[4];
            for (int i = 0; i < 5; i++) {
                random.nextBytes(command);
                group.submit(command);
                Arrays.fill(group.read(command), (byte) 0);
                assertThat(group.read(command)).isEqualTo(command);
            }
        });
    }

    @Test
    void fencingTokensPass() {
        class Fenced extends Register {
            private long index;

            @Override
            public void beforeApply(long next) {
                assertThat(next).isGreaterThan(index);
                index = next;
            }

            @Override
            public byte[] apply(byte[] command) {
                if (value.length == 0) {
                    value = Long.toString(index).getBytes(UTF_8);
                }
                return value;
            }
        }
        assertPasses(Fenced::new, (random, group) -> {
            group.read(new byte[0]);
            group.submitUntilKnown(new byte[0]);
            group.read(new byte[0]);
            group.submitUntilKnown(new byte[0]);
        });
    }

    @Test
    void readsThatReportTheLogIndexPass() {
        class Revised extends Register {
            private long revision;

            @Override
            public void beforeApply(long index) {
                revision = index;
            }

            @Override
            public byte[] query(byte[] question) {
                return (value.length + " at revision " + revision).getBytes(UTF_8);
            }

            @Override
            public void save(OutputStream out) throws IOException {
                new DataOutputStream(out).writeLong(revision);
                super.save(out);
            }

            @Override
            public void load(InputStream in) throws IOException {
                revision = new DataInputStream(in).readLong();
                super.load(in);
            }
        }
        assertPasses(Revised::new, (random, group) -> {
            group.submitUntilKnown(new byte[1]);
            group.read(new byte[0]);
        });
    }

    @Test
    void aCompressedRandomOrderThatLoadKeepsPasses() {
        assertPasses(ShuffledNames::new, Names::script);
    }

    @ParameterizedTest(name = "compressed: {0}")
    @ValueSource(booleans = {false, true})
    void snapshotsInARandomOrderPass(boolean isCompressed) {
        assertPasses(() -> new Names(isCompressed, Collections::shuffle), Names::script);
    }

    @Test
    void compressedSnapshotsWhoseOrderDependsOnTheMachinePass() {
        AtomicInteger machines = new AtomicInteger();

        assertPasses(
                () -> new Names(true, machines.incrementAndGet() % 2 == 0 ? Collections::reverse : names -> {}),
                Names::script);
    }

    @Test
    void aSnapshotWithItsDatePasses() {
        class Dated extends Register {
            @Override
            public void save(OutputStream out) throws IOException {
                Properties properties = new Properties();
                properties.setProperty("value", HexFormat.of().formatHex(value));
                properties.store(out, "Properties writes the date.");
            }

            @Override
            public void load(InputStream in) throws IOException {
                Properties properties = new Properties();
                properties.load(in);
                value = HexFormat.of().parseHex(properties.getProperty("value"));
            }
        }
        assertThatNoException().isThrownBy(() -> StateMachineCheck.run(Dated::new, Register::script));
    }

    @Test
    void localTimersAndMetricsPass() {
        assertThatNoException().isThrownBy(() -> StateMachineCheck.run(Lease::new, Register::script));
    }

    @Test
    void localMetricsInASnapshotPassIfLoadSkipsThem() {
        class Reporting extends Lease {
            @Override
            public void save(OutputStream out) throws IOException {
                new DataOutputStream(out).writeLong(busyNanos);
                super.save(out);
            }

            @Override
            public void load(InputStream in) throws IOException {
                in.skipNBytes(Long.BYTES);
                super.load(in);
            }
        }
        assertPasses(Reporting::new, Register::script);
    }

    /** Suppose each machine has a timer thread. */
    @Test
    void onlyOneMachineIsOpenAtATime() {
        AtomicInteger open = new AtomicInteger();
        class Closing extends Register implements AutoCloseable {
            Closing() {
                assertThat(open.incrementAndGet()).isOne();
            }

            @Override
            public void close() {
                open.decrementAndGet();
            }
        }
        assertPasses(Closing::new, Register::script);
        assertThat(open).hasValue(0);
    }

    /** Runs the check without its pause. */
    private static void assertPasses(Supplier<? extends StateMachine> machines, StateMachineCheck.Script script) {
        assertThatNoException().isThrownBy(() -> StateMachineCheck.run(machines, script, Duration.ZERO));
    }

    /** The value is the holder. A leader would read its local deadline, and submit a command when the lease has expired. */
    private static class Lease extends Register {
        long deadlineNanos;
        long busyNanos;
        long questions;

        @Override
        public byte[] apply(byte[] command) {
            long beganNanos = System.nanoTime();
            deadlineNanos = beganNanos + 1_000_000;
            value = command;
            busyNanos += System.nanoTime() - beganNanos;
            return value;
        }

        @Override
        public byte[] query(byte[] question) {
            questions++;
            return value;
        }

        @Override
        public void load(InputStream in) throws IOException {
            super.load(in);
            deadlineNanos = System.nanoTime() + 1_000_000;
        }
    }

    /** Keeps a set of names in a list, whose order is random and changes no result. */
    private static final class ShuffledNames implements StateMachine {
        private final List<String> names = new ArrayList<>();

        @Override
        public byte[] apply(byte[] name) {
            if (!names.remove(new String(name, UTF_8))) {
                names.add(new String(name, UTF_8));
                Collections.shuffle(names);
            }
            return query(name);
        }

        @Override
        public byte[] query(byte[] name) {
            return (names.contains(new String(name, UTF_8)) + " of " + names.size()).getBytes(UTF_8);
        }

        @Override
        public void save(OutputStream stream) throws IOException {
            try (OutputStream out = new GZIPOutputStream(stream)) {
                out.write(String.join("\n", names).getBytes(UTF_8));
            }
        }

        @Override
        public void load(InputStream stream) throws IOException {
            try (InputStream in = new GZIPInputStream(stream)) {
                names.clear();
                new String(in.readAllBytes(), UTF_8).lines().forEach(names::add);
            }
        }
    }

    /** A set of names. Each command adds or removes a name. */
    private static final class Names implements StateMachine {
        private final Set<String> names = new HashSet<>();
        private final boolean isCompressed;
        private final Consumer<List<String>> reorder;

        Names(boolean isCompressed, Consumer<List<String>> reorder) {
            this.isCompressed = isCompressed;
            this.reorder = reorder;
        }

        static void script(Random random, StateMachineCheck.Group group) {
            for (int left = random.nextInt(20); left > 0; left--) {
                group.submit(("name" + random.nextInt(20)).getBytes(UTF_8));
                group.read(("name" + random.nextInt(20)).getBytes(UTF_8));
            }
        }

        @Override
        public byte[] apply(byte[] name) {
            if (!names.add(new String(name, UTF_8))) {
                names.remove(new String(name, UTF_8));
            }
            return query(name);
        }

        @Override
        public byte[] query(byte[] name) {
            return (names.contains(new String(name, UTF_8)) + " of " + names.size()).getBytes(UTF_8);
        }

        @Override
        public void save(OutputStream stream) throws IOException {
            List<String> order = new ArrayList<>(names);
            reorder.accept(order);
            try (OutputStream out = isCompressed ? new GZIPOutputStream(stream) : stream) {
                out.write(String.join("\n", order).getBytes(UTF_8));
            }
        }

        @Override
        public void load(InputStream stream) throws IOException {
            try (InputStream in = isCompressed ? new GZIPInputStream(stream) : stream) {
                names.clear();
                new String(in.readAllBytes(), UTF_8).lines().forEach(names::add);
            }
        }
    }
}
