package io.ringleader.lab.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.driver.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A number. Each command is an amount to add. */
final class Counter implements StateMachine {
    private long value;

    @Override
    public byte[] apply(byte[] amount) {
        value += Long.parseLong(new String(amount, UTF_8));
        return query(amount);
    }

    @Override
    public byte[] query(byte[] question) {
        return Long.toString(value).getBytes(UTF_8);
    }

    @Override
    public void save(OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(value);
    }

    @Override
    public void load(InputStream in) throws IOException {
        value = new DataInputStream(in).readLong();
    }
}
