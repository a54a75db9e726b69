package io.ringleader.storage.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;

/**
 * A process that uses up its file descriptors, for {@link FileDiskTest}. Its exit status is {@link #AS_TOLD} if
 * {@link FileDisk} then behaves as documented.
 */
final class CrowdedProcess {
    static final int AS_TOLD = 10;
    private static final int TRIES = 20;

    private CrowdedProcess() {}

    public static void main(String[] arguments) throws Exception {
        FileDisk disk = new FileDisk(Path.of(arguments[0]));
        disk.create("there").close();
        Deque<FileChannel> taken = new ArrayDeque<>();
        int[] created = {0};
        boolean told = lacksDescriptor(taken, () -> disk.create("new" + created[0]++))
                && lacksDescriptor(taken, () -> disk.open("there"))
                && lacksDescriptor(taken, () -> disk.list(""));
        takeAll(taken);
        Thread sync = new Thread(() -> {
            try {
                disk.syncDirectory("");
            } catch (IOException e) {
                Runtime.getRuntime().halt(1);
            }
        });
        sync.start();
        sync.join(100);
        boolean waited = sync.isAlive();
        taken.pop().close();
        sync.join();
        taken.pop().close();
        disk.create("last").close();
        Runtime.getRuntime().halt(told && waited ? AS_TOLD : 2);
    }

    private static void takeAll(Deque<FileChannel> taken) {
        try {
            while (true) {
                taken.push(FileChannel.open(Path.of("/dev/null")));
            }
        } catch (IOException full) {
            // the expected result
        }
    }

    /**
     * Whether the call fails because no file descriptor is free. Java may close one of its own files at any time, and
     * then the call finds a free descriptor. So this method tries several times.
     */
    private static boolean lacksDescriptor(Deque<FileChannel> taken, Callable<?> call) throws Exception {
        for (int i = 0; i < TRIES; i++) {
            takeAll(taken);
            try {
                call.call();
            } catch (NoDescriptorException e) {
                return true;
            }
        }
        return false;
    }
}
