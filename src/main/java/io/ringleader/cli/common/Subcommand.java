package io.ringleader.cli.common;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** A command of {@code ringleader} that returns an exit code. */
public abstract class Subcommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    /** All questions share the reader, because it may read the next answer ahead. Null until the first question. */
    private BufferedReader answers;

    protected Subcommand() {}

    /** Standard output. {@code println} and {@code printf} flush it, {@code print} does not. */
    protected final PrintWriter out() {
        return new PlainWriter(screen());
    }

    /** Standard output with control characters, for a display that is drawn again and again. */
    public final PrintWriter screen() {
        return spec.commandLine().getOut();
    }

    /** Standard error. It is flushed like {@link #out}. */
    protected final PrintWriter err() {
        return new PlainWriter(spec.commandLine().getErr());
    }

    /** The arguments of this command, as the user has given them. */
    protected final ParseResult parsed() {
        return spec.commandLine().getParseResult();
    }

    /**
     * Asks the user, and ends the command unless the answer is yes.
     *
     * @param otherwise what the user then reads, such as "nothing was deleted"
     */
    protected final void requireYes(String question, String otherwise) {
        if (!ask(question + " [y/N]", otherwise).matches("(?i)y|yes")) {
            throw new CommandFailedException(otherwise + ".");
        }
    }

    /** Returns the user's answer, or ends the command if there is none. See {@link #requireYes}. */
    protected final String ask(String question, String otherwise) {
        err().append(question).append(" ").flush();
        if (answers == null) {
            answers = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        }
        String answer;
        try {
            answer = answers.readLine();
        } catch (IOException _) {
            answer = null;
        }
        if (answer == null) {
            err().println();
            throw new CommandFailedException("there was no answer, so " + otherwise + ". In a script, add --yes.");
        }
        return answer.strip();
    }

    /** Returns an exception for the caller to throw. The command then prints its usage and ends with exit code 2. */
    protected final ParameterException wrongArguments(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
