package io.ringleader.lab.manual;

import io.ringleader.cli.Main;
import io.ringleader.process.Version;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Writes a page for {@code man} about each command, from what {@code --help} says. Called when packages are made. */
final class ManPages {
    private ManPages() {}

    /** @param arguments the directory into which the pages are written */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        CommandSpec program = Main.commandLine().getCommandSpec();
        write(directory, program, program.name());
        for (CommandLine command : program.subcommands().values()) {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                write(directory, command.getCommandSpec(), program.name() + "-" + command.getCommandName());
            }
        }
    }

    private static void write(Path directory, CommandSpec command, String name) throws IOException {
        try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(directory.resolve(name + ".1")))) {
            String[] description = command.usageMessage().description();
            out.printf(".TH %s 1 \"\" \"%s\"%n", name.toUpperCase(Locale.ROOT), Version.text());
            out.printf(".SH NAME%n%s \\- %s%n", name, escaped(description[0].replaceAll("\\.$", "")));
            out.printf(".SH SYNOPSIS%n%s%n", escaped(synopsis(command)));
            out.println(".SH DESCRIPTION");
            for (String line : description) {
                out.println(escaped(line));
                out.println(".PP");
            }
            if (!command.options().isEmpty() || !command.positionalParameters().isEmpty()) {
                out.println(".SH OPTIONS");
            }
            for (PositionalParamSpec parameter : command.positionalParameters()) {
                entry(out, parameter.paramLabel(), parameter.description());
            }
            for (OptionSpec option : command.options()) {
                String label = option.arity().max() == 0 ? "" : " " + option.paramLabel();
                entry(out, String.join(", ", option.names()) + label, option.description());
            }
            if (!command.subcommands().isEmpty()) {
                out.println(".SH COMMANDS");
                command.subcommands()
                        .forEach((called, each) -> entry(
                                out,
                                called,
                                each.getCommandSpec().usageMessage().description()));
            }
        }
    }

    private static String synopsis(CommandSpec command) {
        return command.commandLine()
                .getHelp()
                .synopsis(0)
                .replaceAll("\\u001B\\[[;\\d]*m", "")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private static void entry(PrintWriter out, String name, String[] description) {
        out.printf(".TP%n.B %s%n%s%n", escaped(name), escaped(String.join(" ", description)));
    }

    /**
     * Escapes the characters that {@code man} would not print as they are: each backslash, each hyphen, and a dot or
     * apostrophe at the beginning of the text. Also replaces each {@code %n}, which is a line break in {@code --help},
     * by a space.
     */
    private static String escaped(String text) {
        String safe = text.replace("\\", "\\e").replace("-", "\\-").replace("%n", " ");
        return safe.startsWith(".") || safe.startsWith("'") ? "\\&" + safe : safe;
    }
}
