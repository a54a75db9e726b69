package io.ringleader.driver;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Random;

/** A right machine, which tests change by overriding. Each command is the new value, and has no result. */
class Register implements StateMachine {
    byte[] value = new byte[0];

    static void script(Random random, StateMachineCheck.Group group) {
        for (int i = 0; i < 5; i++) {
            byte[] command = new byte[1 + random.nextInt(20)];
            random.nextBytes(command);
            group.submit(command);
            group.read(new byte[0]);
        }
    }

    @Override
    public byte[] apply(byte[] command) {
        value = command;
        return null;
    }

    @Override
    public byte[] query(byte[] question) {
        return value;
    }

    @Override
    public void save(OutputStream out) throws IOException {
        out.write(value);
    }

    @Override
    public void load(InputStream in) throws IOException {
        value = in.readAllBytes();
    }
}
