package io.ringleader;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Commands that start another Java process, with the Java and the classes of the tests. */
public final class JavaCommand {
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private JavaCommand() {}

    /** Returns a list to which you may add further arguments. */
    public static List<String> of(List<String> flags, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(JAVA, "-cp", System.getProperty("java.class.path")));
        command.addAll(flags);
        command.add(main.getName());
        command.addAll(List.of(arguments));
        return command;
    }
}
