package io.ringleader.cli.serve;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Version;
import io.ringleader.config.ClientAccess;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.ConfigProblem;
import io.ringleader.config.NodeConfig;
import io.ringleader.loop.Reason;
import io.ringleader.net.ListenAddress;
import io.ringleader.storage.FileDisk;
import io.ringleader.storage.FirstFormats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code ringleader serve}: runs one node of a cluster until it is told to stop. */
@Command(
        name = "serve",
        description = "Runs one node of a cluster, until SIGTERM or Ctrl-C.",
        mixinStandardHelpOptions = true)
public final class ServeCommand implements Callable<Integer> {
    /** After a signal, the exit code is this plus the number of the signal, as in shells. */
    private static final int EXIT_BY_SIGNAL = 128;

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The cluster's configuration file.")
    private Path file;

    @Option(names = "--node", required = true, paramLabel = "ID", description = "Which of its nodes this one is.")
    private int id;

    @Option(names = "--exit-with-parent", hidden = true, description = "Exit when standard input ends.")
    private boolean exitWithParent;

    private final CompletableFuture<NodeProcess> node = new CompletableFuture<>();
    /** The signal that ends the process; null if there was none. */
    private final AtomicReference<String> endedBy = new AtomicReference<>();

    @Override
    public Integer call() throws ConfigException, InterruptedException {
        ClusterConfig config = ConfigFile.load(file);
        NodeConfig self = config.node(id)
                .orElseThrow(() -> new CommandFailedException(file + " has no node " + id + "; its nodes are "
                        + config.nodes().stream().map(NodeConfig::id).toList() + ". If node " + id
                        + " is leaving the cluster, start it with its old file until it may be stopped."));
        LogOutput.install();
        handleSignals(config.clientAccess());
        log().info("Node {} of cluster {} starts: {}", id, config.name(), Version.text());
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "shutdown"));
        for (ConfigProblem warning : config.warnings()) {
            log().warn("{}", warning);
        }
        try {
            refuseFirstFormats(config, self);
            NodeConfig listening = self.listeningAsAnnounced(ListenAddress::isOnlyIpv6);
            NodeProcess opened = NodeProcess.open(config.withNode(listening), listening);
            opened.start();
            node.complete(opened);
        } catch (IOException e) {
            LogOutput.finish(); // so that the error message comes after the log
            throw new CommandFailedException("Node " + id + " cannot start. " + Reason.of(e));
        }
        if (exitWithParent) {
            Thread watcher = new Thread(ServeCommand::exitAtEndOfInput, "parent-watch");
            watcher.setDaemon(true);
            watcher.start();
        }
        new CountDownLatch(1).await();
        return ExitCode.OK;
    }

    /**
     * Ends the process on the same signals as memcached. These signals would end the process even without a handler,
     * but then the log could not say which signal it was. On SIGHUP, reads the users again.
     */
    private void handleSignals(ClientAccess access) {
        Map.of("INT", 2, "USR1", 10, "TERM", 15)
                .forEach((name, number) -> Signals.on(name, () -> {
                    endedBy.compareAndSet(null, "SIG" + name);
                    System.exit(EXIT_BY_SIGNAL + number);
                }));
        Signals.on("HUP", () -> node.thenAccept(running -> readUsers(running, access)));
    }

    /** Reads the {@code auth_file} again. If the file has a mistake, the node keeps the users that it had before. */
    private static void readUsers(NodeProcess running, ClientAccess access) {
        if (access.authFile().isEmpty()) {
            log().info("Received SIGHUP. It makes a node read its auth_file again, and this node has none.");
            return;
        }
        try {
            Map<String, String> passwords =
                    ConfigFile.loadUsers(access.authFile().get(), warning -> log().warn("{}", warning));
            running.setUsers(passwords);
            log().info(
                            "Received SIGHUP. The {} users of {} may log in now.",
                            passwords.size(),
                            access.authFile().get());
        } catch (ConfigException e) {
            log().error("Received SIGHUP, but the users stay as they were. {}", e.getMessage());
        }
    }

    /**
     * Refuses to start if the data directory is from commit 6e06ac9 of Ringleader, whose files have other formats. The
     * message says how to bring the items into a new cluster.
     */
    private static void refuseFirstFormats(ClusterConfig config, NodeConfig self) throws IOException {
        if (!FirstFormats.areIn(new FileDisk(self.data()))) {
            return;
        }
        StringJoiner directories = new StringJoiner(" ");
        StringJoiner copies = new StringJoiner(", ", "Copy these directories to this machine: ", ". Then run here:");
        copies.setEmptyValue("Then run:");
        for (NodeConfig node : config.nodes()) {
            if (node.peer().host().equals(self.peer().host())) {
                directories.add(node.data().toString());
            } else {
                String copy = "data-of-node-" + node.id();
                directories.add(copy);
                copies.add(node.data() + " of " + node.peer().host() + " as " + copy);
            }
        }
        LogOutput.finish();
        throw new CommandFailedException("Node " + self.id() + " cannot start. Commit 6e06ac9 of Ringleader wrote "
                + self.data() + ". This release can bring the items into a new cluster. Stop all nodes. " + copies
                + "\n\n    ringleader backup --data " + directories + " --out " + config.name() + ".backup\n\n"
                + "Go on as docs/operations.md says in \"From 6e06ac9\". The old directories stay as they are.");
    }

    private static void exitAtEndOfInput() {
        try {
            while (System.in.read() >= 0) {
                // Ignore the input. Only its end matters: it shows that the process that started this node is gone.
            }
        } catch (IOException e) {
            log().debug("Standard input failed", e);
        }
        log().info("The process that started this node is gone.");
        System.exit(ExitCode.OK);
    }

    private void stop() {
        try {
            if (node.isDone()) {
                log().info("Stopping.");
                node.join().stop();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (endedBy.get() != null) {
                log().info("Stopped by {}.", endedBy);
            }
            LogOutput.finish();
        }
    }

    /**
     * Returns the logger. It must not be a static field: this class is initialized at the start of every command. So
     * the logger would exist before a command such as {@code simulate} can change the level of the log.
     */
    private static Logger log() {
        return LoggerFactory.getLogger(ServeCommand.class);
    }
}
