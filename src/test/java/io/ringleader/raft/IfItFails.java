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
    /** Texts that the message of the failure may contain. The last text is empty, so it fits every failure. */
    String[] with();

    /** The explanation for each of these texts. */
    String[] say();

    /** Puts the explanation before the message of the failure. */
    final class Explainer implements TestExecutionExceptionHandler {
        @Override
        public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
            String text;
            if (failure instanceof UnsupportedOperationException && failure.getMessage() != null) {
                text = "The test needs a rule that is still missing. " + failure.getMessage();
            } else {
                IfItFails annotation = context.getRequiredTestMethod().getAnnotation(IfItFails.class);
                int first = 0;
                while (!String.valueOf(failure.getMessage()).contains(annotation.with()[first])) {
                    first++;
                }
                text = annotation.say()[first] + "\n"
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
