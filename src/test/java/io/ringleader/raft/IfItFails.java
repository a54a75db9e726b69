package io.ringleader.raft;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** Says what went wrong in the cluster if a test fails. The tests in the copy of an exercise get this annotation. */
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(IfItFails.Explainer.class)
public @interface IfItFails {
    String value();

    /** Puts the explanation before the message of the failure. */
    final class Explainer implements TestExecutionExceptionHandler {
        @Override
        public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
            String text;
            if (failure instanceof UnsupportedOperationException && failure.getMessage() != null) {
                text = "The test needs a rule that is still missing. " + failure.getMessage();
            } else {
                text = context.getRequiredTestMethod()
                                .getAnnotation(IfItFails.class)
                                .value() + "\n"
                        + (failure instanceof AssertionError
                                ? failure.getMessage()
                                : "The test stopped at: " + failure);
            }
            AssertionError explained = new AssertionError(text);
            explained.setStackTrace(failure.getStackTrace());
            throw explained;
        }
    }
}
