package io.ringleader.cli;

import io.ringleader.cli.common.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Recognizes common mistakes in the arguments of the program, and writes the command line that the user meant. */
final class ArgumentHints {
    private static final String CONFIG = "--config";

    private static final Pattern SECRET_OPTION = Pattern.compile("(?i)^--?[\\w-]*(pass|secret)");

    /** Finds {@code user:password@host}, {@code host:port:user:password} or {@code --auth-file user:password} in a message. */
    private static final Pattern LOGIN =
            Pattern.compile(":\\S+@|[\\s'=,/](\\[\\S+]|[\\w.-]+):\\d+:[^\\s:]+:\\S|--auth-file\\W+\\w[^\\s':]*:\\S");

    private ArgumentHints() {}

    /**
     * Called if the arguments are wrong. Returns an empty result if the mistake is not a common one.
     *
     * @param usual the message that the user gets in that case. It may quote arguments
     */
    static Optional<String> of(CommandLine program, List<String> args, String usual) {
        Optional<String> meant = meant(program, args);
        if (args.stream().anyMatch(SECRET_OPTION.asPredicate())
                || LOGIN.matcher(meant.orElse(usual)).find()) {
            return Optional.of(
                    "No argument takes a secret or a password. Write peer_secret into the configuration file,"
                            + " and user:password into the file that auth_file or --auth-file names.");
        }
        return meant;
    }

    private static Optional<String> meant(CommandLine program, List<String> args) {
        int at = IntStream.range(0, args.size())
                .filter(i -> program.getSubcommands().containsKey(args.get(i)))
                .findFirst()
                .orElse(-1);
        if (at < 0 || at > 0 && !args.get(0).startsWith("-")) {
            return Optional.empty();
        }
        List<String> words = new ArrayList<>(args);
        String name = words.remove(at);
        CommandSpec command = program.getSubcommands().get(name).getCommandSpec();
        List<String> mistakes = new ArrayList<>();
        if (at > 0) {
            mistakes.add("Options come after the command.");
        }
        boolean hasConfig = words.stream().anyMatch(word -> word.startsWith(CONFIG));
        boolean takesConfig = command.findOption(CONFIG) != null;
        int file = firstPositional(command, words);
        if (takesConfig
                && !hasConfig
                && file >= 0
                && words.stream().noneMatch(word -> word.matches("-[a-zA-Z].*")) // not for the flags of memcached
                && command.positionalParameters().isEmpty()) {
            mistakes.add(name + " needs " + CONFIG + " before the configuration file.");
            words.add(file, CONFIG);
        } else if (!takesConfig && takesFile(command) && words.remove(CONFIG)) {
            mistakes.add(name + " takes the file without " + CONFIG + ".");
        }
        words.replaceAll(Shell::quoted);
        for (OptionSpec option : command.requiredArgs().stream()
                .filter(OptionSpec.class::isInstance)
                .map(OptionSpec.class::cast)
                .toList()) {
            if (words.stream().noneMatch(word -> word.contains(option.longestName()))) {
                words.add(option.longestName() + " " + option.paramLabel());
            }
        }
        if (name.equals("serve")
                && words.contains(CONFIG)
                && words.stream().noneMatch(word -> word.startsWith("--node"))) {
            words.add("--node ID");
        }
        return mistakes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        String.join(" ", mistakes) + " Try:\n\n    ringleader " + name + " " + String.join(" ", words));
    }

    private static boolean takesFile(CommandSpec command) {
        return command.positionalParameters().stream()
                .anyMatch(parameter -> parameter.paramLabel().equals("FILE"));
    }

    /** Returns the index of the first word that is neither an option nor the value of an option; -1 if there is none. */
    private static int firstPositional(CommandSpec command, List<String> words) {
        boolean isValue = false;
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (!isValue && !word.startsWith("-")) {
                return i;
            }
            OptionSpec option = command.optionsMap().get(word);
            isValue = word.startsWith("-")
                    && !word.contains("=")
                    && (option == null || option.arity().max() > 0);
        }
        return -1;
    }
}
