package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.node.status.NodeFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SharedFactsTest {
    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final List<Consumer<NodeFacts>> questions = new ArrayList<>();
    private final SharedFacts<NodeFacts> node = new SharedFacts<>(questions::add, world);

    @Test
    void aNodeThatHangsIsAskedOnlyOnce() throws InterruptedException {
        for (int i = 0; i < 10; i++) {
            assertThat(node.await(1)).isEmpty();
            world.runMillis(1_000);
        }
        assertThat(questions).hasSize(1);
    }

    @Test
    void oneAnswerServesAllRequestsOfAMoment() throws InterruptedException {
        NodeFacts facts = new HttpCluster(1).facts(1);
        node.await(1);
        questions.get(0).accept(facts);
        for (int i = 0; i < 40; i++) {
            assertThat(node.await(1)).contains(facts);
            world.runMillis(1);
        }
        assertThat(questions).hasSize(1);
        world.runMillis(100);
        assertThat(node.await(1)).isEmpty();
        assertThat(questions).hasSize(2);
    }
}
