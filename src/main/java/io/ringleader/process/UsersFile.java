package io.ringleader.process;

import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the users of an {@code auth_file} to a running server. If the file has a mistake, the users stay as they were. */
final class UsersFile {
    private static final Logger log = LoggerFactory.getLogger(UsersFile.class);
    private static final long POLL_MILLIS = 1_000;

    private record Content(Map<String, String> passwords, Optional<String> mistake) {}

    private final Path path;
    private final Consumer<Map<String, String>> setUsers;
    /** The content that was last used, or logged as wrong. */
    private Content handled = new Content(Map.of(), Optional.empty());

    private Content lastPolled = handled;

    UsersFile(Path path, Consumer<Map<String, String>> setUsers) {
        this.path = path;
        this.setUsers = setUsers;
    }

    synchronized void onHangUp() {
        use(read(log::warn), "Received SIGHUP");
    }

    /**
     * Polls the file until the process ends, because Kubernetes sends no signal when a Secret changes. A pipe is not
     * polled, because it can be read only once.
     */
    synchronized void follow(Map<String, String> inUse) {
        handled = new Content(inUse, Optional.empty());
        if (Files.isRegularFile(path)) {
            Thread.ofPlatform().daemon().name("users-watch").start(this::keepPolling);
        }
    }

    private void keepPolling() {
        try {
            while (true) {
                Thread.sleep(POLL_MILLIS);
                poll();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Uses new content when two polls agree. Suppose somebody is writing the file: half a password must not log in. */
    synchronized void poll() {
        List<String> warnings = new ArrayList<>();
        Content content = read(warnings::add);
        if (content.equals(lastPolled) && !content.equals(handled)) {
            warnings.forEach(log::warn);
            use(content, "The file of users has changed");
        }
        lastPolled = content;
    }

    private Content read(Consumer<String> warnings) {
        try {
            return new Content(ConfigFile.loadUsers(path, warnings), Optional.empty());
        } catch (ConfigException e) {
            return new Content(Map.of(), Optional.of(e.getMessage()));
        }
    }

    private void use(Content content, String cause) {
        handled = content;
        if (content.mistake.isPresent()) {
            log.error("{}, but the users stay as they were. {}", cause, content.mistake.get());
        } else {
            setUsers.accept(content.passwords);
            log.info("{}. The {} users of {} may log in now.", cause, content.passwords.size(), path);
        }
    }
}
