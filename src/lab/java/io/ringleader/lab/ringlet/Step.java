package io.ringleader.lab.ringlet;

/** Something that a {@link Connection} must do. With {@code noreply}, the client has asked to hear no reply. */
sealed interface Step {
    /** Has the cluster execute the command, and sends the reply. */
    record Execute(Command command, boolean noreply) implements Step {}

    /** Sends a reply that needs no cluster: an error, or the END of a get. */
    record Reply(String text, boolean noreply) implements Step {}

    record Close() implements Step {}
}
