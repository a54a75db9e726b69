package io.ringleader.cli.serve;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The environment variables that configure memcached in container images, such as Bitnami's. A node has flags instead. */
final class MemcachedVariables {
    private static final Pattern PASSWORD = Pattern.compile("MEMCACHED?_(\\w+_)?(PASS|PASSWORD|PWDB)(_FILE)?");
    private static final String EXTRA_FLAGS = "MEMCACHED_EXTRA_FLAGS";
    private static final Pattern LOGIN_FLAG = Pattern.compile("(^|\\s)(-[a-z]*[SY]|--enable-sasl|--auth-file)");
    private static final Map<String, String> FLAGS = Map.ofEntries(
            Map.entry("MEMCACHED_CACHE_SIZE", "-m"),
            Map.entry("MEMCACHED_MAX_CONNECTIONS", "-c"),
            Map.entry("MEMCACHED_MAX_ITEM_SIZE", "-I"),
            Map.entry("MEMCACHED_LISTEN_ADDRESS", "-l"),
            Map.entry("MEMCACHED_PORT_NUMBER", "-p"),
            Map.entry(EXTRA_FLAGS, "these flags"));

    private MemcachedVariables() {}

    /**
     * Returns a sentence for each variable that has no effect on a single node.
     *
     * @throws IllegalArgumentException if a variable asks for a password, but the node would serve without a login
     */
    static List<String> check(Map<String, String> environment, boolean hasUsers) {
        List<String> sentences = new ArrayList<>();
        for (String name : askingForLogin(environment)) {
            if (!hasUsers) {
                throw new IllegalArgumentException(name + " asks for a password, but a node reads passwords only from a"
                        + " file. Write -Y FILE, with user:password in each line. To serve without a login, unset "
                        + name
                        + ".");
            }
            sentences.add(name + " is not read. Clients must log in with a password from the file of -Y.");
        }
        new TreeMap<>(FLAGS).forEach((name, flag) -> {
            if (!environment.getOrDefault(name, "").isEmpty()) {
                sentences.add(name + " is ignored. Write " + flag + " into the command.");
            }
        });
        return sentences;
    }

    /** Returns the names of the variables that ask for a password. */
    static List<String> askingForLogin(Map<String, String> environment) {
        return environment.keySet().stream()
                .filter(name -> asksForLogin(name, environment.get(name)))
                .sorted()
                .toList();
    }

    private static boolean asksForLogin(String name, String value) {
        return name.equals(EXTRA_FLAGS)
                ? LOGIN_FLAG.matcher(value).find()
                : PASSWORD.matcher(name).matches() && !value.isEmpty();
    }
}
