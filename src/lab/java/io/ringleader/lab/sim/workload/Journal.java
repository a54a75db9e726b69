package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.Command.Mode;
import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.HistoryRecorder;
import io.ringleader.lab.linearizability.Operation.Outcome;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.lab.sim.workload.Key.Sequel;
import io.ringleader.lab.sim.workload.Key.Times;
import io.ringleader.lab.sim.workload.Key.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records all commands and answers. For each key, it also remembers the state that clients need to choose their next
 * commands.
 */
final class Journal {
    private static final String PREFIX = "workload: ";
    static final String CAS_WON = PREFIX + "a compare-and-swap won";
    static final String CAS_LOST = PREFIX + "a compare-and-swap lost";
    static final String RENEWAL_WON = PREFIX + "the renewal of a stale item won";
    static final String EXPIRED = PREFIX + "an item expired";
    static final String FLUSHED = PREFIX + "an item flushed";

    private final VirtualWorld world;
    private final Coverage coverage;
    private final Ears ears;
    private final HistoryRecorder recorder = new HistoryRecorder();
    private Optional<WholeTransactions> flushListener = Optional.empty();
    private int operations;

    Journal(VirtualWorld world, Coverage coverage, Ears ears) {
        this.world = world;
        this.coverage = coverage;
        this.ears = ears;
    }

    void notifyOfFlushes(WholeTransactions listener) {
        flushListener = Optional.of(listener);
    }

    static String succeeded(String kind) {
        return PREFIX + kind + " succeeded";
    }

    /**
     * Returns the name under which {@link Coverage} counts commands of this kind that found no item, or an item that
     * did not allow the command.
     */
    static String failed(String kind) {
        return PREFIX + kind + " found nothing to do";
    }

    static String unknown(String kind) {
        return PREFIX + kind + " had an unknown outcome";
    }

    History history() {
        return recorder.history();
    }

    int operations() {
        return operations;
    }

    /**
     * Records a request just before the client sends it. Returns, for each operation of the request, the number that
     * identifies the operation in the history.
     */
    int[] asks(int client, ClientRequest request) {
        if (request.isFlush()) {
            flushListener.ifPresent(WholeTransactions::flushBegun);
        }
        int[] numbers = new int[request.operations()];
        for (int i = 0; i < numbers.length; i++) {
            Key key = request.key(i);
            numbers[i] = recorder.invoke(client, key == null ? null : key.name, request.command(), now());
            operations++;
            if (key != null) {
                key.operations++;
                key.underWay++;
                key.sequel = request.isPureRead() ? key.sequel : Sequel.UNCLEAR;
            }
        }
        return numbers;
    }

    void hears(ClientRequest request, int[] numbers, List<Heard> answers) {
        for (int i = 0; i < numbers.length; i++) {
            Key key = request.key(i);
            Heard heard = ears.hear(key == null ? null : key.name, request.command(), answers.get(i));
            take(numbers[i], heard);
            cover(request, heard);
            if (key != null) {
                key.underWay--;
                learn(key, request, heard);
            } else {
                flushListener.ifPresent(listener -> listener.flushEnded(heard.outcome()));
            }
        }
    }

    /** Called when a client has sent a request that gets no answer. The outcomes of its operations stay unknown. */
    void hearsNothing(ClientRequest request) {
        for (Key key : request.keys()) {
            key.underWay--;
            learn(key, request, request.lost());
        }
    }

    /** Records that the key may lose its item at any time from now on. */
    void mayRemove(int client, Key key) {
        recorder.invoke(client, key.name, Command.delete(), now());
        key.unknown++;
    }

    private void take(int number, Heard heard) {
        switch (heard.outcome()) {
            case COMPLETED -> recorder.completed(number, heard.answer(), now());
            case NOT_APPLIED -> recorder.notApplied(number, now());
            case UNKNOWN -> recorder.unknown(number, now());
        }
    }

    private long now() {
        return world.elapsedNanos();
    }

    private void cover(ClientRequest request, Heard heard) {
        if (heard.outcome() == Outcome.UNKNOWN) {
            coverage.saw(unknown(request.kind()));
        } else if (heard.isKnown()) {
            Answer answer = heard.answer();
            boolean none = switch (answer.status()) {
                case MISS, NOT_FOUND, NOT_STORED, EXISTS -> true;
                default -> false;
            };
            coverage.saw(none ? failed(request.kind()) : succeeded(request.kind()));
            if (request.command() instanceof Command.Store store && store.compare() != null) {
                coverage.saw(none ? CAS_LOST : CAS_WON);
            }
            if (Boolean.TRUE.equals(answer.won()) && Boolean.TRUE.equals(answer.stale())) {
                coverage.saw(RENEWAL_WON);
            }
        }
    }

    private void learn(Key key, ClientRequest request, Heard heard) {
        if (heard.outcome() == Outcome.UNKNOWN) {
            key.unknown++;
        }
        if (heard.isKnown() && heard.answer().cas() != null) {
            key.sawCas(heard.answer().cas());
        }
        if (key.use == Use.WORDS && request.command() instanceof Command.Store store && store.mode() != Mode.ADD) {
            key.words.computeIfAbsent(store.value(), word -> new Times()).add(heard, Status.STORED);
        } else if (key.use == Use.TALLY && request.command() instanceof Command.Count) {
            key.counted.add(heard, Status.NUMBER);
        }
        if (heard.isKnown()) {
            learnSequel(key, request.command(), heard.answer().status());
        }
    }

    private void learnSequel(Key key, Command command, Status status) {
        if (status == Status.STORED && key.underWay == 0 && command instanceof Command.Store store) {
            boolean setsTime = store.mode() == Mode.SET || store.mode() == Mode.ADD || store.mode() == Mode.REPLACE;
            if (setsTime && store.exptime() >= 0) {
                key.sequel = store.exptime() == 0 ? Sequel.STORED : Sequel.STORED_TO_EXPIRE;
            }
        } else if (status == Status.MISS && key.sequel == Sequel.STORED_TO_EXPIRE) {
            coverage.saw(EXPIRED);
        } else if (status == Status.MISS && key.sequel == Sequel.STORED_AND_FLUSHED) {
            coverage.saw(FLUSHED);
            key.sequel = Sequel.UNCLEAR;
        }
    }

    /**
     * Returns the situations that must occur at least once in a suite of runs. For example, each kind of command must
     * succeed.
     */
    static List<String> expectedCoverage() {
        List<String> expected = new ArrayList<>(List.of(CAS_WON, CAS_LOST, RENEWAL_WON, EXPIRED, FLUSHED));
        for (Kind kind : Kind.values()) {
            expected.add(succeeded(kind.toString()));
            if (kind.canFail()) {
                expected.add(failed(kind.toString()));
            }
            if (kind.isWrite()) {
                expected.add(unknown(kind.toString()));
            }
        }
        return expected;
    }
}
