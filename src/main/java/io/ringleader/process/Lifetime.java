package io.ringleader.process;

import io.ringleader.loop.LoopFailureHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How the process of a node or a proxy reacts to signals, and how it ends. */
public final class Lifetime {
    private static final Logger log = LoggerFactory.getLogger(Lifetime.class);

    /** After a signal, the exit code is this plus the number of the signal, as in shells. */
    private static final int EXIT_BY_SIGNAL = 128;

    /** Finishes the commands of the clients. */
    public interface Stop {
        void run() throws InterruptedException;
    }

    private record Server(Optional<UsersFile> users, Stop stop) {}

    private final String kind;
    private final Optional<Path> authFile;
    private final CompletableFuture<Server> server = new CompletableFuture<>();
    /** The signal that ends the process; null if there was none. */
    private final AtomicReference<String> endedBy = new AtomicReference<>();

    private Lifetime(String kind, Optional<Path> authFile) {
        this.kind = kind;
        this.authFile = authFile;
    }

    /**
     * From now on, ends the process on the same signals as memcached. These signals would end the process even without a
     * handler, but then the log could not say which signal it was. On SIGHUP, reads the users again.
     *
     * @param kind "node" or "proxy", for the log
     */
    public static Lifetime begin(String kind, Optional<Path> authFile) {
        LogOutput.install();
        Lifetime lifetime = new Lifetime(kind, authFile);
        Map.of("INT", 2, "USR1", 10, "TERM", 15)
                .forEach((name, number) -> Signals.on(name, () -> {
                    lifetime.endedBy.compareAndSet(null, "SIG" + name);
                    System.exit(EXIT_BY_SIGNAL + number);
                }));
        Signals.on("HUP", () -> lifetime.server.thenAccept(lifetime::readUsers));
        Runtime.getRuntime().addShutdownHook(new Thread(lifetime::stop, "shutdown"));
        return lifetime;
    }

    public void onServing(Consumer<Map<String, String>> setUsers, Stop stop) {
        server.complete(new Server(authFile.map(path -> new UsersFile(path, setUsers)), stop));
    }

    /** From now on, a changed file of users needs no signal. Call this after {@link #onServing}. */
    public void followUsers(Map<String, String> inUse) {
        server.join().users.ifPresent(file -> file.follow(inUse));
    }

    /** Blocks until the process ends. With {@code exitsWithParent}, the end of standard input ends the process. */
    public void awaitEnd(boolean exitsWithParent) throws InterruptedException {
        if (exitsWithParent) {
            Thread.ofPlatform().daemon().name("parent-watch").start(this::exitAtEndOfInput);
        }
        new CountDownLatch(1).await();
    }

    /** Writes the rest of the log, and ends the process without finishing any command. */
    static void halt(int exitCode) {
        try {
            LogOutput.finish();
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }

    /**
     * Returns a handler that ends the process, even if the report fails, too. For example, Java can load no further class after
     * somebody has overwritten the jar.
     *
     * @param report logs the name of the loop and the cause, and returns the exit code
     */
    public static LoopFailureHandler haltingAfter(ToIntBiFunction<String, Throwable> report) {
        return (loop, cause) -> {
            int exitCode = NodeProcess.EXIT_LOOP_FAILED;
            try {
                exitCode = report.applyAsInt(loop, cause);
            } catch (RuntimeException | Error e) {
                System.out.println("The " + loop + " loop failed, so this process stops at once: " + cause
                        + ". Logging failed, too: " + e);
            } finally {
                halt(exitCode);
            }
        };
    }

    private void readUsers(Server running) {
        if (running.users.isPresent()) {
            running.users.get().onHangUp();
        } else {
            log.info("Received SIGHUP. It makes a {} read its auth_file again, and this {} has none.", kind, kind);
        }
    }

    private void exitAtEndOfInput() {
        try {
            while (System.in.read() >= 0) {
                // Ignore the input. Only its end matters: it shows that the parent is gone.
            }
        } catch (IOException e) {
            log.debug("Standard input failed", e);
        }
        log.info("The process that started this {} is gone.", kind);
        System.exit(0);
    }

    private void stop() {
        try {
            if (server.isDone()) {
                log.info("Stopping.");
                server.join().stop.run();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            if (endedBy.get() != null) {
                log.info("Stopped by {}.", endedBy);
            }
            LogOutput.finish();
        }
    }
}
