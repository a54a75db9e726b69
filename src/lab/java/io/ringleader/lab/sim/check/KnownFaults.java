package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.fault.Scene;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/**
 * Notes which {@link KnownFault}s a run has met. A check reports a {@link Delay} here instead of throwing it, and the run goes on
 * through all other checks. A thrown failure never gets here, so a failure of safety cannot become a known fault.
 */
public final class KnownFaults {
    private final Scene scene;
    private final Set<KnownFault> met = EnumSet.noneOf(KnownFault.class);

    public KnownFaults(Scene scene) {
        this.scene = scene;
    }

    /** Throws a failure of liveness with this message, unless a known fault explains the delay. */
    void failUnlessKnown(Delay delay, String what) {
        KnownFault fault = Arrays.stream(KnownFault.values())
                .filter(each -> each.explains(delay))
                .findFirst()
                .orElseThrow(() -> scene.cluster().failure(FailureKind.LIVENESS, what));
        scene.cluster().note("known fault, " + fault + ": " + what);
        met.add(fault);
    }

    public Set<KnownFault> met() {
        return EnumSet.copyOf(met);
    }
}
