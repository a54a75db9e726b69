package io.ringleader.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import net.spy.memcached.ConnectionFactoryBuilder.Protocol;
import net.spy.memcached.MemcachedClient;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The example programs in docs/transactions.md and docs/locks.md work with their libraries. */
@Timeout(60)
class TransactionExamplesIT {
    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static ProcessCluster cluster;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() throws IOException {
        cluster = ProcessCluster.started(PROCESSES, Map.of());
    }

    /** Returns the first block of code after an empty line. A block of settings follows a comment instead. */
    private static String example(String file, String language) throws IOException {
        String page = Files.readString(Path.of("docs", file));
        Matcher example = Pattern.compile("\n\n```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(page);
        assertThat(example.find()).as("an example in %s", language).isTrue();
        return example.group(1).replace("11211", Integer.toString(cluster.node(2).clientPort));
    }

    @Test
    void java() throws Exception {
        Path source = directory.resolve("Example.java");
        Files.writeString(
                source,
                "import net.spy.memcached.*;\npublic class Example {\npublic static void run(MemcachedClient client) throws"
                        + " Exception {\n" + example("transactions.md", "java") + "}\n}\n");
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        int result = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, source.toString());
        assertThat(result).isZero();
        MemcachedClient client = SpyClients.connect(cluster.node(1), Protocol.TEXT);
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            loader.loadClass("Example").getMethod("run", MemcachedClient.class).invoke(null, client);
        } finally {
            client.shutdown();
        }
    }

    @Test
    void python() throws Exception {
        assertThat(runPython("transactions.md")).isZero();
    }

    @Test
    void fencingRefusesTheWriteOfAPausedHolder() throws Exception {
        assertThat(runPython("locks.md")).isZero();
    }

    private int runPython(String file) throws Exception {
        // Debian installs the library only for its own Python, which may not be the first on the PATH.
        String python = run("python3", "-c", "import pymemcache") == 0 ? "python3" : "/usr/bin/python3";
        assumeTrue(run(python, "-c", "import pymemcache") == 0, "pymemcache is not installed");
        Path script = Files.writeString(directory.resolve("example.py"), example(file, "python"));
        return run(python, script.toString());
    }

    @Test
    void php() throws Exception {
        assumeTrue(run("php", "-r", "exit(class_exists('Memcached') ? 0 : 1);") == 0, "php-memcached is not installed");
        Path script =
                Files.writeString(directory.resolve("example.php"), "<?php\n" + example("transactions.md", "php"));
        assertThat(run("php", "-d", "zend.assertions=1", "-d", "assert.exception=1", script.toString()))
                .isZero();
    }

    private static int run(String... command) throws InterruptedException {
        try {
            Process process = new ProcessBuilder(List.of(command))
                    .redirectErrorStream(true)
                    .start();
            String said = new String(process.getInputStream().readAllBytes(), UTF_8);
            int code = process.waitFor();
            if (code != 0) {
                System.out.println(said);
            }
            return code;
        } catch (IOException e) {
            return -1; // the program is not installed
        }
    }
}
