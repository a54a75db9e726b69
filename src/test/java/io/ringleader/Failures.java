package io.ringleader;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Assertions about code that must fail. */
public final class Failures {
    private Failures() {}

    /** Requires that the code throws an exception of this type, whose message contains all these parts. */
    public static void assertFails(ThrowingCallable code, Class<? extends Throwable> type, String... parts) {
        assertThatThrownBy(code).isInstanceOf(type).hasMessageContainingAll(parts);
    }
}
