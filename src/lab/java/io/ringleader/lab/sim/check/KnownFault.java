package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The faults of the product that are known, but not repaired yet. Each entry recognises its fault by the cause, so that it hides
 * no other fault. Whoever repairs a fault deletes its entry.
 */
public enum KnownFault {
    /**
     * A leader with slow links keeps its partitions, although a healthy majority could serve them. The run goes on with fast
     * links, and then requires progress again.
     */
    SLOW_LEADER {
        @Override
        boolean explains(Delay delay, Scene scene) {
            return delay instanceof Delay.NoService outage
                    && !outage.answers().isEmpty()
                    && outage.answers().stream().allMatch(each -> FailureKind.ofAnswer(each) == FailureKind.LIVENESS)
                    && outage.leaders().keySet().stream()
                            .noneMatch(each ->
                                    slowLinksOfLeader(each, outage, scene).isEmpty());
        }

        @Override
        void relieve(Delay delay, Scene scene) {
            Delay.NoService outage = (Delay.NoService) delay;
            List<Trouble> slow = outage.leaders().keySet().stream()
                    .flatMap(each -> slowLinksOfLeader(each, outage, scene).stream())
                    .toList();
            scene.heal(slow::contains);
        }
    },

    /**
     * A gateway gives each piece of a long answer its own timeout, so the whole answer has no time limit. One timeout for all
     * pieces would make huge gets fail.
     */
    TIMEOUT_PER_PIECE {
        @Override
        boolean explains(Delay delay, Scene scene) {
            return delay instanceof Delay.LateAnswer late && late.longestPieceMillis() <= late.limitMillis();
        }
    };

    abstract boolean explains(Delay delay, Scene scene);

    /** Removes the cause of a delay that this fault explains, if the run could not go on otherwise. */
    void relieve(Delay delay, Scene scene) {}

    /** The slow leader may have stepped down, or have been elected, while the commands waited. Leaders in the core do not count. */
    private static List<Trouble> slowLinksOfLeader(int partition, Delay.NoService outage, Scene scene) {
        List<Integer> leaders = Stream.of(
                        outage.leaders().get(partition), scene.cluster().leaderOf(partition))
                .filter(leader -> !outage.core().contains(leader))
                .toList();
        return scene.harm().stream()
                .filter(trouble -> trouble.is(Fault.Trait.SLOW_LINK) && !Collections.disjoint(trouble.nodes, leaders))
                .toList();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
