package io.ringleader.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Groups the commands in {@code ringleader --help} by task. The help lists only commands that have a group. */
final class CommandGroups {
    private record Task(String heading, List<String> commands) {}

    private static final List<Task> TASKS = List.of(
            new Task("Run", List.of("local", "serve", "proxy", "controller", "prepare")),
            new Task("Look", List.of("status", "where", "keys", "ring")),
            new Task("Change the cluster", List.of("check", "plan", "apply", "repartition")),
            new Task("Copy or delete data", List.of("backup", "verify", "restore", "import", "delete")),
            new Task("Rescue", List.of("recover", "log")),
            new Task("Test", List.of("bench", "simulate")),
            new Task("About this program", List.of("help", "version", "generate-completion")));

    private CommandGroups() {}

    static void showInHelpOf(CommandLine program) {
        program.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        program.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        help -> TASKS.stream().map(task -> section(task, help)).collect(Collectors.joining()));
    }

    /** Leaves out the commands that this jar lacks, see {@link Main#commandLine}. */
    private static String section(Task task, Help help) {
        Map<String, Help> commands = new LinkedHashMap<>();
        task.commands().stream()
                .filter(help.subcommands()::containsKey)
                .forEach(name -> commands.put(name, help.subcommands().get(name)));
        return commands.isEmpty() ? "" : help.createHeading("%n%s:%n", task.heading()) + help.commandList(commands);
    }
}
