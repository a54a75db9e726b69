package io.ringleader.invariant;

import io.ringleader.mark.Marks;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Three kinds of assertions. All of them throw in tests and in the simulator, and they differ in production.
 *
 * <p>Only a bug may break a rule, so input from clients, peers and files needs ordinary errors instead. The text of a
 * rule is a constant that says what holds, such as "no capture pins a recycled page".
 */
public final class Invariant {
    /** The tests of this project set the property. The flag {@code -ea} would also slow down the tests of users. */
    private static final boolean IS_TESTED = Boolean.getBoolean("ringleader.audit");

    private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

    /** Null except in {@link #withoutAudits}. It is not volatile, because only the caller needs to see it. */
    private static ThreadLocal<Boolean> unaudited;

    private Invariant() {}

    /** Stops the node if the rule is broken. Use it where going on would corrupt data or give a wrong answer. */
    public static void require(boolean holds, String rule) {
        if (!holds) {
            throw new Violation(rule);
        }
    }

    /**
     * Logs an error the first time that the rule is broken, and goes on. Use it where a stop would do more harm than the
     * bug. Suppose an entry breaks a statistic: {@link #require} would stop all replicas, and again at each start.
     */
    public static void expect(boolean holds, String rule) {
        if (!holds) {
            report(rule);
        }
    }

    /** Checks a costly rule, but only in tests and in the simulator. The check must change nothing. */
    public static void audit(BooleanSupplier holds, String rule) {
        if (isAudited()) {
            require(holds.getAsBoolean(), rule);
        }
    }

    /** Code that catches all exceptions calls this first, so that a broken rule still stops the node as a bug. */
    public static void rethrowViolation(Exception caught) {
        if (caught instanceof Violation violation) {
            throw violation;
        }
    }

    /** Returns whether costly rules are checked. Hot code asks this, because the lambda of an audit may allocate. */
    public static boolean isAudited() {
        ThreadLocal<Boolean> exempt = unaudited;
        return isInTest() && (exempt == null || exempt.get() == null);
    }

    /** Runs a task without audits, as in production. A test uses this to show that audits change nothing. */
    public static synchronized <T> T withoutAudits(Supplier<T> task) {
        unaudited = new ThreadLocal<>();
        unaudited.set(true);
        try {
            return task.get();
        } finally {
            unaudited = null;
        }
    }

    private static boolean isInTest() {
        return IS_TESTED || Marks.isSimulated();
    }

    private static void report(String rule) {
        if (isInTest()) {
            throw new Violation(rule);
        }
        if (LOGGED.add(rule)) {
            LoggerFactory.getLogger(Invariant.class)
                    .error("The node has found a bug in itself, and goes on. Please report it", new Violation(rule));
        }
    }

    /** A rule is broken. */
    public static final class Violation extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private Violation(String rule) {
            super("This rule is broken: " + rule);
        }
    }
}
