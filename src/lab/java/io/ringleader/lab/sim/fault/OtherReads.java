package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.FileSettings;
import io.ringleader.config.ReadPolicy;
import io.ringleader.config.SettingsOrder;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import java.util.Random;

/** An operator applies another mode of reads, another margin for clocks, or another length of leases. No file is renewed. */
final class OtherReads {
    static final Fault APPLIED = Fault.ofProcess(
                    "other reads applied", OtherReads::apply, Fault.Trait.GLOBAL, Fault.Trait.HARMLESS)
            .onlyIf(hit -> hit.cluster().options().changesReads);

    private OtherReads() {}

    /** The clocks of the run keep to the first margin, so each margin is at least as large. */
    static void draw(Random random, ClusterOptions options) {
        int percent = Math.max(options.reads.clockDriftMaxPercent(), pick(random, 10, 25, 100));
        options.reads = new ReadPolicy(pick(random, ReadPolicy.Mode.values()), percent);
    }

    private static void apply(Hit hit) {
        SimCluster cluster = hit.cluster();
        ClusterConfig file = cluster.options().changed(options -> {
            draw(hit.random(), options);
            options.electionTimeoutMillis -= pick(hit.random(), 0, 0, 100);
        });
        SettingsOrder order = new SettingsOrder(
                cluster.node(hit.node()).settings().version(), FileSettings.wantedBy(file.settings()));
        hit.scene()
                .operators()
                .send(
                        hit.node(),
                        order.encode(file.name(), file.peerSecret()),
                        answer -> cluster.note(order + ": " + answer));
    }
}
