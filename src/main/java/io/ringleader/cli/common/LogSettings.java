package io.ringleader.cli.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks the environment variables for the log, and replaces unknown values. The logger itself would print nothing for
 * an unknown format, and everything for an unknown level.
 */
public final class LogSettings {
    public static final String LEVEL = "RINGLEADER_LOG_LEVEL";
    static final String FORMAT = "RINGLEADER_LOG_FORMAT";

    private static final List<String> FORMATS = List.of("text", "json");
    private static final List<String> LEVELS = List.of("info", "off", "error", "warn", "debug", "trace", "all");
    private static final Map<String, String> OTHER_NAMES = Map.of("warning", "warn", "err", "error", "none", "off");

    private LogSettings() {}

    /**
     * Checks the variables and copies their values into system properties, because the logger prefers system properties
     * to environment variables. Returns a message for each wrong value.
     */
    public static List<String> apply(Map<String, String> environment) {
        List<String> problems = new ArrayList<>();
        apply(FORMAT, FORMATS, environment, problems);
        apply(LEVEL, LEVELS, environment, problems);
        return problems;
    }

    /** @param known the allowed values; the first one replaces any other value */
    private static void apply(String name, List<String> known, Map<String, String> environment, List<String> problems) {
        String written = environment.getOrDefault(name, "");
        String lower = written.strip().toLowerCase(Locale.ROOT);
        String value = OTHER_NAMES.getOrDefault(lower, lower);
        if (!known.contains(value)) {
            if (!value.isEmpty()) {
                problems.add(name + " is \"" + written + "\" but must be one of " + String.join(", ", known)
                        + ". It is " + known.get(0) + " now.");
            }
            value = known.get(0);
        }
        if (environment.containsKey(name)) {
            System.setProperty(name, value);
        }
    }
}
