package io.ringleader.memcached;

import io.ringleader.store.command.ByteWriter;

/**
 * Says whether a failed command took effect, and why it failed. Clients read the beginning of the {@link #text} to decide
 * whether they may repeat the command, so these beginnings must never change.
 */
public record Failure(Effect effect, String reason) {
    /** What the command has done to the data. */
    public enum Effect {
        NOT_READ("not read: "),
        NOT_APPLIED("not applied: "),
        /** The command changed no item, and the client gets only the reason. */
        REFUSED(""),
        UNKNOWN("outcome unknown, it may have been applied or be applied yet: "),
        /** A command for all partitions may have done only a part of its work. */
        PARTIAL("outcome unknown, ");

        private final String beginning;

        Effect(String beginning) {
            this.beginning = beginning;
        }
    }

    public static Failure notRead(String reason) {
        return new Failure(Effect.NOT_READ, reason);
    }

    public static Failure notApplied(String reason) {
        return new Failure(Effect.NOT_APPLIED, reason);
    }

    public static Failure withoutEffect(boolean write, String reason) {
        return write ? notApplied(reason) : notRead(reason);
    }

    public static Failure refused(String reason) {
        return new Failure(Effect.REFUSED, reason);
    }

    public static Failure unknown(String reason) {
        return new Failure(Effect.UNKNOWN, reason);
    }

    public static Failure partial(String reason) {
        return new Failure(Effect.PARTIAL, reason);
    }

    /** Returns whether the command may have been applied, or may be applied later. */
    public boolean isUncertain() {
        return effect == Effect.UNKNOWN || effect == Effect.PARTIAL;
    }

    /** Returns the sentence for the client. */
    public String text() {
        return effect.beginning + reason;
    }

    /** Returns the reply in the text protocol, without the end of the line. */
    public String serverError() {
        return "SERVER_ERROR " + text();
    }

    /** Writes the reply in the protocol of the command. */
    public void writeAs(Reply reply, ByteWriter out) {
        if (isUncertain()) {
            reply.writeUncertain(text(), out);
        } else {
            reply.writeFailure(text(), out);
        }
    }
}
