/**
 * A load generator. It opens many connections to servers, and measures how long the answers to its requests take. It
 * sends requests at a fixed rate, or each request as soon as an earlier request is answered. It can measure any server
 * that speaks memcached's text protocol, and also Redis and etcd, for comparison.
 *
 * <p>{@link io.ringleader.lab.bench.BenchOptions} describe a load, and a {@link io.ringleader.lab.bench.LoadGenerator} runs it.
 * Each thread of the generator is a {@link io.ringleader.lab.bench.Worker} with a selector and some
 * {@link io.ringleader.lab.bench.Connection}s. A {@link io.ringleader.lab.bench.Pace} says when a request is due, and a
 * {@link io.ringleader.lab.bench.Dialect} writes requests and reads answers. An operation allocates nothing, so that the
 * generator needs little processor time if it shares a machine with the servers.
 *
 * <p>Read {@code BenchOptions} and {@code LoadGenerator} first, then {@code Worker}, {@code Connection} and
 * {@code Pace}, which send the requests. Then read {@code Dialect}, with {@code MemcachedDialect} as an example.
 * {@code Tally} has the results of one thread, and {@code BenchResult} those of the whole measurement.
 *
 * <p>A {@link io.ringleader.lab.bench.Bank} is a blocking client for the transfers of {@code make bench}, where each
 * request depends on the previous answer.
 *
 * <p>The load generator is a client like any other, with one exception: for transactions in one partition, it must know
 * how Ringleader places keys.
 */
package io.ringleader.lab.bench;
