package io.ringleader.proxy;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.net.Network;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Everything outside of a proxy that the proxy uses: real in production, simulated in a simulation.
 *
 * @param nodeNetwork for the links. A connection must have room for the output of two frames of the largest size
 * @param process returns facts about the process for {@code stats}, at least its {@code version}
 * @param exit ends the process with a failure, so that its supervisor starts a new proxy. Receives the reason
 */
public record ProxyEnvironment(
        Clock clock,
        RandomGenerator random,
        Loop loop,
        Network clientNetwork,
        Network nodeNetwork,
        Supplier<SortedMap<String, String>> process,
        Consumer<String> exit) {}
