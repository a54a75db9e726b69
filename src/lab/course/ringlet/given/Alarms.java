import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * The alarms of one replica, at most one for each key. They are outside the replicated state: no snapshot has them, and
 * a restart loses them. No method returns anything, so a clock can reach the state only through the log.
 */
final class Alarms {
    private static final Duration REPEAT = Duration.ofSeconds(1);

    private record Alarm(Command expire, Future<?> next) {}

    private final Map<String, Alarm> byKey = new HashMap<>();
    private final Timer timer;
    private final Consumer<Command> propose;

    Alarms(Timer timer, Consumer<Command> propose) {
        this.timer = timer;
        this.propose = propose;
    }

    /**
     * Replaces the key's alarm. After the seconds, the alarm proposes an EXPIRE with the key and the number. A proposal
     * may get lost, so the alarm repeats it each second, until you cancel or replace the alarm.
     */
    synchronized void set(String key, long seconds, long number) {
        cancel(key);
        schedule(new Command(Command.Verb.EXPIRE, key, 0, number, 0, ""), Duration.ofSeconds(seconds));
    }

    /** Does nothing if the key has no alarm. Proposals that are already on their way may still reach the log. */
    synchronized void cancel(String key) {
        Alarm alarm = byKey.remove(key);
        if (alarm != null) {
            alarm.next().cancel(false);
        }
    }

    synchronized void cancelAll() {
        byKey.values().forEach(alarm -> alarm.next().cancel(false));
        byKey.clear();
    }

    private void schedule(Command expire, Duration delay) {
        byKey.put(expire.key(), new Alarm(expire, timer.after(delay, () -> ring(expire))));
    }

    /** Runs on the timer's thread. Suppose the alarm was replaced just when it was due: then it must not ring. */
    private synchronized void ring(Command expire) {
        Alarm alarm = byKey.get(expire.key());
        if (alarm != null && alarm.expire() == expire) {
            schedule(expire, REPEAT);
            propose.accept(expire);
        }
    }
}
