package io.ringleader.gateway.session;

import io.ringleader.config.ClusterRecord;
import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.loop.Clock;
import io.ringleader.memcached.Failure;
import java.util.function.Consumer;

/**
 * Lets a {@code flush_all} wait until this gateway knows the settings of the cluster. Suppose it was down or cut off
 * while an operator applied {@code flush_only_caches}: with its stored settings, the gateway would remove all durable
 * items.
 *
 * <p>This class reads a key in the partition whose log has the settings. The settings arrive before the result, because
 * nodes send them after each change and first on each connection. Another partition would prove nothing: its whole quorum
 * may have missed the change, for example if this node has its only replica.
 */
final class SettingsBarrier implements ResultHandler {
    private static final long JOIN_PAUSE_NANOS = 20 * Clock.NANOS_PER_MILLI;

    private final ClientServices services;
    private final Runnable then;
    private final Consumer<Failure> fail;
    private final long deadlineNanos;

    private SettingsBarrier(ClientServices services, long sinceNanos, Runnable then, Consumer<Failure> fail) {
        this.services = services;
        this.then = then;
        this.fail = fail;
        deadlineNanos = sinceNanos + services.flushScope().timeoutNanos();
    }

    /**
     * @param sinceNanos when the timeout of the {@code flush_all} has begun
     * @param fail receives the error for the client if the gateway cannot learn the settings in time
     */
    static void await(ClientServices services, long sinceNanos, Runnable then, Consumer<Failure> fail) {
        services.router()
                .look(ClusterRecord.PARTITION, new SettingsBarrier(services, sinceNanos, then, fail), sinceNanos);
    }

    @Override
    public void onResult(boolean write, long slot, byte[] results, int offset, int end) {
        awaitJoin();
    }

    /** A proxy follows the rules of the leader, because a follower may have other protections in its file. */
    @Override
    public boolean needsLeader() {
        return services.router().routes.hasZoneOfProxy();
    }

    /** A new node follows the settings only when it has written them to its disk. */
    private void awaitJoin() {
        if (services.flushScope().settings().get().hasJoined()) {
            then.run();
        } else if (services.clock().monotonicNanos() < deadlineNanos) {
            services.loop().schedule(JOIN_PAUSE_NANOS, this::awaitJoin);
        } else {
            fail.accept(Failure.notApplied("this node is new and does not belong to a cluster yet"));
        }
    }

    @Override
    public void onFailure(boolean write, long slot, Failure failure) {
        fail.accept(Failure.notApplied(failure.reason()));
    }
}
