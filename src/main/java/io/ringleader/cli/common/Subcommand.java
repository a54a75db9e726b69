package io.ringleader.cli.common;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** A command of {@code ringleader} that returns an exit code. */
public abstract class Subcommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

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

    /** Returns an exception for the caller to throw. The command then prints its usage and ends with exit code 2. */
    protected final ParameterException wrongArguments(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
