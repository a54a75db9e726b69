package io.ringleader.lab.example;

import java.nio.ByteBuffer;

/** A number. Each command is an amount to add. */
final class Counter implements StateMachine {
    private long value;

    @Override
    public String apply(String amount) {
        value += Long.parseLong(amount);
        return Long.toString(value);
    }

    @Override
    public String query(String question) {
        return Long.toString(value);
    }

    @Override
    public byte[] save() {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    @Override
    public void load(byte[] saved) {
        value = ByteBuffer.wrap(saved).getLong();
    }
}
