package io.ringleader.cli.serve;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * The flags of memcached that {@code serve} does not have. A flag that only tunes memcached is ignored. Any other flag
 * is refused. Suppose {@code -S} were ignored: the node would serve clients without a login.
 */
public final class MemcachedFlags {
    /** @param names separated by blanks; a name that ends with = takes a value */
    private record Flags(String names, boolean isIgnored, String sentence) {}

    /** The beginning of a flag that only {@code serve} has. Our own {@code -h} and {@code -V} are no such flags. */
    private static final Pattern OF_SERVE =
            Pattern.compile("-[a-gi-zA-UW-Z]|--(port|listen|memory-|conn-limit|max-|unix-|user"
                    + "|daemon|pidfile|auth-file|extended|enable-|disable-|udp-port|threads|napi|verbose|slab-|protocol|lock-memory"
                    + "|license|data|cache-|flush-only|no-trash|allow-proxies|partition-keys|print-config)");

    /** A flag and its value in one word, as in many files for Kubernetes. */
    private static final Pattern WITH_VALUE = Pattern.compile("(-[a-zA-Z]) +(\\S.*)");

    private static final String IDLE = "idle_timeout=";
    /** The options of {@code -o} that only tune memcached. */
    private static final Pattern TUNING =
            Pattern.compile("(no_)?(modern|maxconns_fast|hash\\w+|tail_repair_time|lru_\\w+"
                    + "|(hot|warm)_\\w+|temporary_ttl|slab_\\w+|\\w+_logbuf_size|\\w+_mem_limit|track_sizes|inline_ascii_resp"
                    + "|chunked_items|relaxed_privileges)(=.*)?|no_drop_privileges");

    private static final List<Flags> ALL = List.of(
            new Flags(
                    "-t= --threads= -N= --napi-ids= --napi_ids=",
                    true,
                    "A node chooses its threads by the number of processors."),
            new Flags("-v --verbose", true, "RINGLEADER_LOG_LEVEL=debug makes the log say more."),
            new Flags("-f= --slab-growth-factor= -n= --slab-min-size=", true, "Ringleader has no slabs."),
            new Flags("-M --disable-evictions", true, "A node evicts only the items that --cache-prefix names."),
            new Flags("-e= --memory-file=", true, "The items always survive a restart, in the directory of --data."),
            new Flags("-B= --protocol=", true, "A node always speaks the text protocol and the binary protocol."),
            new Flags("-C --disable-cas", true, "Items always have cas ids."),
            new Flags("-D=", true, "\"ringleader keys\" shows the items by prefix."),
            new Flags(
                    "-R= --max-reqs-per-event= -b= --listen-backlog= -L --enable-largepages -k --lock-memory"
                            + " -r --enable-coredumps",
                    true,
                    "Ringleader has no such setting."),
            new Flags("-U= --udp-port=", false, "Ringleader does not speak UDP. Write -U 0, or leave it out."),
            new Flags(
                    "-S --enable-sasl",
                    false,
                    "Write -Y FILE, with user:password in each line. It allows SASL PLAIN, too."),
            new Flags(
                    "-X --disable-dumping -W --disable-watch",
                    false,
                    "Every client may list and watch keys. With -Y FILE, only clients that log in may."),
            new Flags("-Z --enable-ssl", false, "Ringleader has no encryption. Put a proxy for TLS before it."),
            new Flags("-i --license", false, "Ringleader has the Apache License 2.0."));

    private MemcachedFlags() {}

    /** Returns the arguments of the program, with {@code serve} at their beginning if they are those of memcached. */
    public static String[] asServe(String[] args) {
        boolean isNamed = args.length > 0 && (args[0].equals("serve") || args[0].equals("memcached"));
        if (!isNamed && (args.length == 0 || !OF_SERVE.matcher(args[0]).lookingAt())) {
            return args;
        }
        List<String> words = new ArrayList<>(List.of("serve"));
        for (String word : List.of(args).subList(isNamed ? 1 : 0, args.length)) {
            Matcher both = WITH_VALUE.matcher(word);
            words.addAll(both.matches() ? List.of(both.group(1), both.group(2).strip()) : List.of(word));
        }
        return words.toArray(String[]::new);
    }

    /** Adds the flags to the command, as hidden options. */
    static void addTo(CommandSpec serve) {
        serve.parser().overwrittenOptionsAllowed(true); // as in memcached, the last value counts
        for (Flags flags : ALL) {
            for (String name : flags.names.split(" ")) {
                boolean hasValue = name.endsWith("=");
                serve.addOption(OptionSpec.builder(name.replace("=", ""))
                        .type(hasValue ? String[].class : boolean[].class) // an array, because of flags such as -vv
                        .arity(hasValue ? "1" : "0")
                        .hidden(true)
                        .build());
            }
        }
    }

    /**
     * Returns a sentence for each flag that is ignored.
     *
     * @param extended the values of {@code -o}
     * @throws IllegalArgumentException if a flag is refused
     */
    static List<String> check(ParseResult parsed, List<String> extended) {
        List<String> ignored = new ArrayList<>();
        for (String option : extended) {
            if (TUNING.matcher(option).matches()) {
                ignored.add("-o " + option + " is ignored. It only tunes memcached.");
            } else if (!option.startsWith(IDLE)) {
                throw new IllegalArgumentException("-o " + option + ": " + instead(option));
            }
        }
        for (Flags flags : ALL) {
            for (String name : flags.names.replace("=", "").split(" ")) {
                OptionSpec option = parsed.matchedOption(name);
                if (option == null
                        || (flags.names.startsWith("-U")
                                && option.stringValues().equals(List.of("0")))) {
                    continue;
                } else if (!flags.isIgnored) {
                    throw new IllegalArgumentException(name + " is a flag of memcached only. " + flags.sentence);
                }
                ignored.add(name + " is ignored. " + flags.sentence);
            }
        }
        return ignored;
    }

    private static String instead(String option) {
        if (option.startsWith("ssl_")) {
            return "Ringleader has no encryption. Put a proxy for TLS before it.";
        } else if (option.startsWith("ext_")) {
            return "Ringleader keeps all items in memory. Leave the option out, and raise -m.";
        } else if (option.equals("drop_privileges")) {
            return "A node cannot restrict its system calls. Use SystemCallFilter of systemd, or a container.";
        }
        return "Ringleader has no such option. Leave it out.";
    }

    /** Returns the value of the last {@code idle_timeout} among the values of {@code -o}; 0 if there is none. */
    static long idleSeconds(List<String> extended) {
        long seconds = 0;
        for (String option : extended) {
            if (option.matches(IDLE + "\\d{1,9}")) {
                seconds = Long.parseLong(option.substring(IDLE.length()));
            } else if (option.startsWith(IDLE)) {
                throw new IllegalArgumentException(
                        "-o " + option + " must have a number of seconds, such as idle_timeout=60.");
            }
        }
        return seconds;
    }
}
