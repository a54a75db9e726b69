import io.ringleader.lab.movejudge.Machine;
import io.ringleader.lab.movejudge.MoveParts;
import io.ringleader.lab.movejudge.Raft;
import io.ringleader.lab.ringletjudge.Call;
import io.ringleader.lab.ringletjudge.Parts;
import java.util.List;
import java.util.function.Consumer;

/** Connects your classes to the judge. You need not read it. */
public final class JudgedMoves implements MoveParts {
    private final Parts ringlet = new JudgedParts();

    @Override
    public Parts ringlet() {
        return ringlet;
    }

    @Override
    public ApplierCalls applier(Raft raft, Machine machine) {
        Applier applier = new Applier(raft, machine);
        return new ApplierCalls(applier::write, applier::read, applier::tick);
    }

    @Override
    public ShardsCalls shards(int group, List<Integer> owners, Parts.Clock clock, Consumer<Call> propose) {
        Consumer<Command> onRing =
                expire -> propose.accept(new Call(0, 0, Call.Verb.EXPIRE, expire.key(), 0, expire.number(), 0, ""));
        Shards shards = new Shards(group, owners, () -> new Alarms(clock::after, onRing));
        return new ShardsCalls(shards, shards::tick);
    }
}
