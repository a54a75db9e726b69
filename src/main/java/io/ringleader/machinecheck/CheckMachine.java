package io.ringleader.machinecheck;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.Supplier;

/** The machine of one replica in a {@code StateMachineCheck}. It gets the same calls as from a {@code Replica}. */
final class CheckMachine implements AutoCloseable {
    private final Supplier<MachineUnderTest> machines;
    private MachineUnderTest machine;

    CheckMachine(Supplier<MachineUnderTest> machines) {
        this.machines = machines;
        machine = machines.get();
    }

    /** Returns the machine's own array, or null. */
    byte[] call(CheckStep step) {
        if (step.kind() == CheckStep.Kind.QUERY) {
            return machine.query(step.bytes().clone());
        }
        machine.beforeApply(step.index());
        return machine.apply(step.bytes().clone());
    }

    void announce(long index) {
        machine.beforeApply(index);
    }

    byte[] save() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.save(out);
        return out.toByteArray();
    }

    void load(byte[] snapshot) throws IOException {
        machine.load(new ByteArrayInputStream(snapshot));
    }

    void restart() throws IOException {
        byte[] snapshot = save();
        close();
        machine = machines.get();
        load(snapshot);
    }

    @Override
    public void close() {
        if (machine.original() instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) {
                throw new IllegalStateException("The check cannot close a machine.", e);
            }
        }
    }
}
