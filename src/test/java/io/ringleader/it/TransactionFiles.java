package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringleader.lab.common.Children;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** The files in docs/transaction, which users copy into their applications. */
enum TransactionFiles {
    PYTHON("py"),
    PHP("php"),
    RUBY("rb"),
    JAVA("java");

    private static final String FOLDER =
            Path.of("docs/transaction").toAbsolutePath().toString();

    final String extension;

    TransactionFiles(String extension) {
        this.extension = extension;
    }

    /**
     * Returns the command that runs a program with the file of this language. Skips the test if the client library is
     * not installed.
     *
     * @param classes an empty directory, into which a Java program is compiled
     */
    List<String> command(Path program, Path classes) throws IOException {
        List<String> command = new ArrayList<>(
                switch (this) {
                    case PYTHON -> List.of("env", "PYTHONPATH=" + FOLDER, python(), "-B");
                    case PHP -> {
                        assumeTrue(succeeds("php", "--ri", "memcached"), "php-memcached is not installed");
                        yield List.of("php", "-d", "include_path=" + FOLDER, "-d", "zend.assertions=1");
                    }
                    case RUBY -> {
                        assumeTrue(succeeds("ruby", "-rdalli", "-e", ""), "Dalli is not installed");
                        yield List.of("ruby", "-I", FOLDER);
                    }
                    case JAVA -> compile(program, classes);
                });
        command.add(this == JAVA ? program.getFileName().toString().replace(".java", "") : program.toString());
        return command;
    }

    /** Skips the test if the Python that has pymemcache lacks this module. */
    static void assumePythonHas(String module) throws IOException {
        assumeTrue(succeeds(python(), "-c", "import " + module), "Python's module " + module + " is not installed");
    }

    private static String python() throws IOException {
        // Debian installs the library only for its own Python, which may not be the first on the PATH.
        String python = succeeds("python3", "-c", "import pymemcache") ? "python3" : "/usr/bin/python3";
        assumeTrue(succeeds(python, "-c", "import pymemcache"), "pymemcache is not installed");
        return python;
    }

    private static List<String> compile(Path program, Path classes) {
        String libraries = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> options = new ArrayList<>(List.of("-proc:none", "-Werror"));
        options.addAll(List.of("-cp", libraries, "-d", classes.toString()));
        options.addAll(List.of(FOLDER + "/Transaction.java", program.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options.toArray(String[]::new)))
                .isZero();
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return List.of(java, "-ea", "-XX:TieredStopAtLevel=1", "-cp", classes + File.pathSeparator + libraries);
    }

    private static boolean succeeds(String... command) throws IOException {
        List<String> quiet = new ArrayList<>(List.of("sh", "-c", "\"$@\" >/dev/null 2>&1", "sh"));
        quiet.addAll(List.of(command));
        return Children.awaitExit(Children.start(new ProcessBuilder(quiet))) == 0;
    }
}
