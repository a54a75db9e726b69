package io.ringleader.net.tcp;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HostNamesTest extends SelectorLoopHarness {
    private static final InetSocketAddress FOUND = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final CountDownLatch slowAnswer = new CountDownLatch(1);
    private final AtomicInteger lookUps = new AtomicInteger();
    private SelectorLoop loop;
    private HostNames names;

    @BeforeEach
    void start() throws Exception {
        loop = loop(LIMITS).start();
        names = new HostNames(loop, address -> {
            lookUps.incrementAndGet();
            if (address.getHostString().equals("slow")) {
                awaitInTask(slowAnswer);
            }
            return List.of(FOUND);
        });
    }

    @AfterEach
    void endLookUps() {
        slowAnswer.countDown();
    }

    private CompletableFuture<InetSocketAddress> resolve(String host) throws Exception {
        return on(loop, () -> {
            CompletableFuture<InetSocketAddress> result = new CompletableFuture<>();
            names.resolve(InetSocketAddress.createUnresolved(host, 1), result::complete);
            return result;
        });
    }

    @Test
    void aSlowNameDelaysNoOtherName() throws Exception {
        CompletableFuture<InetSocketAddress> slow = resolve("slow");
        assertThat(resolve("fast").get(20, SECONDS)).isEqualTo(FOUND);
        assertThat(slow).isNotDone();
    }

    @Test
    void callersShareTheLookUpThatIsInFlight() throws Exception {
        CompletableFuture<Void> both = CompletableFuture.allOf(resolve("slow"), resolve("slow"));
        slowAnswer.countDown();
        both.get(20, SECONDS);
        assertThat(lookUps).hasValue(1);
    }

    @Test
    void theAddressesOfANameTakeTurnsEvenIfTheNameServerRotatesThem() throws Exception {
        List<InetSocketAddress> all = List.of(
                new InetSocketAddress("127.0.0.2", 1),
                new InetSocketAddress("127.0.0.3", 1),
                new InetSocketAddress("::1", 1));
        List<InetSocketAddress> answer = new ArrayList<>(all);
        names = new HostNames(loop, address -> {
            Collections.rotate(answer, 1);
            return List.copyOf(answer);
        });
        for (int turn : new int[] {0, 1, 2, 3}) {
            CompletableFuture<InetSocketAddress> result = new CompletableFuture<>();
            loop.execute(
                    () -> names.resolveInTurn(InetSocketAddress.createUnresolved("all", 1), turn, result::complete));
            assertThat(result.get(20, SECONDS)).isEqualTo(all.get(turn % 3));
        }
    }

    @Test
    void aLaterCallerLooksTheNameUpAgain() throws Exception {
        resolve("fast").get(20, SECONDS);
        resolve("fast").get(20, SECONDS);
        assertThat(lookUps).hasValue(2);
    }
}
