package io.ringleader.cli.client;

import io.ringleader.cli.common.PlainWriter;
import io.ringleader.loop.Clock;
import java.net.Socket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** The sockets, time, threads, randomness and terminal that a command uses. The simulator replaces them with simulated ones. */
public interface Outside extends Clock {
    Outside REAL = new Outside() {
        @Override
        public Socket socket() {
            return new Socket();
        }

        @Override
        public void sleep(long millis) throws InterruptedException {
            Thread.sleep(millis);
        }

        @Override
        public void start(String name, Runnable task) {
            Thread.ofPlatform().daemon().name(name).start(task);
        }

        @Override
        public void say(String note) {
            System.err.println(PlainWriter.plain(note));
        }

        @Override
        public RandomGenerator random() {
            return ThreadLocalRandom.current();
        }

        @Override
        public long monotonicNanos() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    };

    /** Returns a socket that is not connected yet. */
    Socket socket();

    void sleep(long millis) throws InterruptedException;

    /** Runs the task, if possible beside the caller. */
    void start(String name, Runnable task);

    /** Tells the operator what the command waits for. */
    void say(String note);

    RandomGenerator random();
}
