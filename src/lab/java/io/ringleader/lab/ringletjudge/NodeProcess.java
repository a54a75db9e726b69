package io.ringleader.lab.ringletjudge;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;

/** Runs a node of the student's Ringlet, and ends it with the judge, even if the judge is killed. */
public final class NodeProcess {
    private NodeProcess() {}

    public static void main(String[] arguments) throws Throwable {
        Thread.ofPlatform().daemon().name("judge").start(NodeProcess::haltAtEndOfInput);
        try {
            Class.forName("Ringlet").getMethod("main", String[].class).invoke(null, (Object) arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** The input is a pipe from the judge. */
    private static void haltAtEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // A broken pipe also means that the judge has ended.
        }
        Runtime.getRuntime().halt(0);
    }
}
