package io.ringleader.lab.bench;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.config.HostPort;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code ringleader bench}: sends requests to servers and reports how long the answers took. */
@Command(
        name = "bench",
        description = {
            "Sends requests to servers that speak memcached's text protocol, and reports how long the answers took.",
            "Without --rate, each request is sent when an earlier one is answered. With it, requests are due at regular"
                    + " intervals, and latency counts from the time when a request was due, even if it was sent later.",
            "It stores keys of 20 bytes, key:0000000000000000 and so on, and leaves them there.",
            "Exit codes: 0 success, even if servers answered with errors; 1 failure or a wrong answer; 2 wrong"
                    + " arguments."
        },
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        sortOptions = false)
public final class BenchCommand extends Subcommand {
    private static final Pattern LENGTHS = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

    @Option(
            names = "--servers",
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "127.0.0.1:11211",
            description = "Addresses of one or more servers. The connections are spread over them.")
    private List<String> servers;

    @Option(names = "--protocol", defaultValue = "memcached", description = "One of ${COMPLETION-CANDIDATES}.")
    private BenchOptions.Protocol protocol;

    @Option(
            names = "--connections",
            paramLabel = "N",
            defaultValue = "50",
            description = "Number of connections of all threads together.")
    private int connections;

    @Option(
            names = "--pipeline",
            paramLabel = "N",
            defaultValue = "1",
            description = "How many requests a connection sends without waiting for answers.")
    private int pipeline;

    @Option(names = "--threads", paramLabel = "N", defaultValue = "1", description = "Threads that send requests.")
    private int threads;

    @Option(
            names = "--rate",
            paramLabel = "PER-SECOND",
            defaultValue = "0",
            description = "Requests per second of all connections together. 0: as many as possible.")
    private double rate;

    @Option(names = "--keys", paramLabel = "N", defaultValue = "100000", description = "How many different keys.")
    private long keys;

    @Option(
            names = "--distribution",
            defaultValue = "uniform",
            description = "How often each key is asked for, one of ${COMPLETION-CANDIDATES}.")
    private BenchOptions.Distribution distribution;

    @Option(
            names = "--value-bytes",
            paramLabel = "N|MIN-MAX",
            defaultValue = "100",
            description = "Length of values. With a range, each value has a random length from it.")
    private String valueBytes;

    @Option(
            names = "--get-ratio",
            paramLabel = "0..1",
            defaultValue = "0.9",
            description = "0: sets only; 1: gets only.")
    private double getRatio;

    @Option(
            names = "--transactions",
            paramLabel = "KEYS",
            defaultValue = "1",
            description =
                    "Number of keys that each write sets at one moment: by a transaction, MULTI in Redis or Txn in etcd.")
    private int transactionKeys;

    @Option(
            names = "--mixed-writes",
            description = "Writes take turns between set, replace, append and touch. Default: sets only.")
    private boolean mixedWrites;

    @Option(
            names = "--one-of-partitions",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "The keys of each transaction lie in one partition of a cluster that has N. Default: anywhere.")
    private int partitions;

    @Option(names = "--seconds", paramLabel = "S", defaultValue = "10", description = "Length of the measurement.")
    private double seconds;

    @Option(
            names = "--warmup-seconds",
            paramLabel = "S",
            defaultValue = "3",
            description = "Length of the warm-up, which does not count.")
    private double warmupSeconds;

    @Option(names = "--preload", description = "Set every key once beforehand.")
    private boolean preload;

    @Option(names = "--verify", description = "Compare the values found with those that were stored.")
    private boolean verify;

    @Option(names = "--seed", paramLabel = "N", defaultValue = "1", description = "Seed for the random choice of keys.")
    private long seed;

    @Option(
            names = "--pids",
            paramLabel = "PID",
            split = ",",
            description = "Server processes on this machine whose processor time is reported.")
    private List<Long> pids;

    @Option(names = "--json", paramLabel = "FILE", description = "Also write the result into this file, as JSON.")
    private Path json;

    @Option(names = "--csv", paramLabel = "FILE", description = "Also append the result to this file, as CSV.")
    private Path csv;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = out();
        BenchOptions options = options();
        ServerCpu cpu = new ServerCpu(pids == null ? List.of() : pids);
        BenchResult result;
        try {
            options.check();
        } catch (BenchException e) {
            throw wrongArguments(e.getMessage());
        }
        try {
            result = new LoadGenerator(options, new Progress(out, cpu)).run();
        } catch (BenchException e) {
            throw new CommandFailedException(e.getMessage());
        }
        double done = result.perSecond() * options.seconds();
        double perMillion = pids == null || done == 0 ? Double.NaN : cpu.seconds() / done * 1e6;
        out.print(result.asText(perMillion));
        out.flush();
        try {
            if (json != null) {
                Files.writeString(json, result.asJson(perMillion));
            }
            if (csv != null) {
                String old = Files.exists(csv) ? Files.readString(csv) : "";
                String rows = result.asCsv(perMillion);
                String before = old.isEmpty() ? BenchResult.csvHeader() : old.endsWith("\n") ? old : old + "\n";
                Files.writeString(csv, before + rows);
            }
        } catch (IOException e) {
            throw new CommandFailedException("the result cannot be written: " + Reason.of(e));
        }
        return result.kinds().get(AnswerKind.WRONG_ANSWER) > 0 ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private BenchOptions options() {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (String server : servers) {
            try {
                addresses.add(HostPort.of(server).toSocketAddress());
            } catch (IllegalArgumentException e) {
                throw wrongArguments("--servers: " + e.getMessage());
            }
        }
        Matcher lengths = LENGTHS.matcher(valueBytes);
        if (!lengths.matches()) {
            throw wrongArguments(
                    "--value-bytes is \"" + valueBytes + "\" but must be a number, or two such as 10-1000.");
        }
        int valueMinBytes = Integer.parseInt(lengths.group(1));
        int valueMaxBytes = lengths.group(2) == null ? valueMinBytes : Integer.parseInt(lengths.group(2));
        return new BenchOptions.Builder(protocol, addresses)
                .connections(connections, pipeline)
                .threads(threads)
                .keys(keys, distribution)
                .valueBytes(valueMinBytes, valueMaxBytes)
                .getRatio(getRatio)
                .seconds(warmupSeconds, seconds)
                .ratePerSecond(rate)
                .preload(preload)
                .verify(verify)
                .seed(seed)
                .transactions(transactionKeys, partitions)
                .mixedWrites(mixedWrites)
                .build();
    }

    /** Prints a line each second. */
    private record Progress(PrintWriter out, ServerCpu cpu) implements LoadGenerator.Observer {
        @Override
        public void counting() {
            cpu.begin();
        }

        @Override
        public void counted() {
            cpu.end();
        }

        @Override
        public void second(LoadGenerator.Progress progress) {
            out.printf(
                    Locale.ROOT,
                    "%-8s %4d s %10.0f per second  p50 %8.0f us  p99 %8.0f us  errors %d%n",
                    progress.phase(),
                    progress.second(),
                    progress.perSecond(),
                    progress.p50Nanos() / 1e3,
                    progress.p99Nanos() / 1e3,
                    progress.errors());
            out.flush();
        }
    }
}
