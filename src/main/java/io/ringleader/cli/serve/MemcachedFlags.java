package io.ringleader.cli.serve;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * The flags of memcached that {@code serve} does not have. A flag that only tunes memcached is ignored. Any other flag
 * is refused. Suppose {@code -S} were ignored: the node would serve clients without a login.
 */
final class MemcachedFlags {
    /** @param names separated by blanks; a name that ends with = takes a value */
    private record Flags(String names, boolean isIgnored, String sentence) {}

    private static final String IN_A_FILE = " in a configuration file; --print-config prints one.";
    private static final List<Flags> ALL = List.of(
            new Flags(
                    "-t= --threads= -N= --napi-ids=", true, "A node chooses its threads by the number of processors."),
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
            new Flags("-o= --extended=", false, "Ringleader has none of memcached's extended options. Leave them out."),
            new Flags("-U= --udp-port=", false, "Ringleader does not speak UDP. Write -U 0, or leave it out."),
            new Flags(
                    "-d --daemon -P= --pidfile=",
                    false,
                    "A node stays in the foreground. Start it with systemd, or with & in a shell."),
            new Flags("-u= --user=", false, "A node does not change its user. Start it as that user."),
            new Flags("-s= --unix-socket= -a= --unix-mask=", false, "Set client_socket" + IN_A_FILE),
            new Flags("-S --enable-sasl -Y= --auth-file=", false, "Set auth_file" + IN_A_FILE),
            new Flags("-A --enable-shutdown", false, "Set allow_shutdown_command" + IN_A_FILE),
            new Flags("-F --disable-flush-all", false, "Set refuse_flush_all" + IN_A_FILE),
            new Flags("-X --disable-dumping -W --disable-watch", false, "Every client may list and watch keys."),
            new Flags("-Z --enable-ssl", false, "Ringleader has no encryption. Put a proxy for TLS before it."),
            new Flags("-i --license", false, "Ringleader has the Apache License 2.0."));

    private MemcachedFlags() {}

    /** Adds the flags to the command, as hidden options. */
    static void addTo(CommandSpec serve) {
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
     * @throws IllegalArgumentException if a flag is refused
     */
    static List<String> check(ParseResult parsed) {
        List<String> ignored = new ArrayList<>();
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
}
