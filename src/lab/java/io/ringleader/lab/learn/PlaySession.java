package io.ringleader.lab.learn;

import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.ScriptCommands;
import io.ringleader.lab.script.ScriptWords.ScriptError;
import io.ringleader.lab.script.Settings;
import io.ringleader.lab.script.Variant;
import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.lab.trace.TraceWriter;
import io.ringleader.raft.InvariantViolation;
import java.util.List;

/**
 * A cluster for the page of {@code make play}: takes lines of the script language, and returns JSON. {@link
 * ScriptCommands} describes the language. An answer has these fields:
 *
 * <pre>
 * trace   what the nodes did, as in the scripts
 * events  the same for the time line, in the format of {@link TraceWriter}
 * error   why the line was not possible. Nothing has changed then, unless "failed" is true
 * failed  true if a check stopped the line in the middle. The session is empty then, and the page repeats the old lines
 * broken  the safety property that broke first, if one is broken
 * lost    a committed command that no node has any more, if there is one
 * state   the nodes, the messages in flight, the links that are cut, and the safety properties
 * </pre>
 */
public final class PlaySession {
    /** What the page sees before the command {@code nodes}. */
    private static final RaftCluster NO_NODES = new RaftCluster(0, new Settings());

    private ScriptRecorder recorder;
    private ScriptCommands commands;
    /** The number of events that the page has received. */
    private int told;

    /** @param variant {@link Variant#REAL}, or the name of a mutant that was woven into the classes */
    public PlaySession(String variant) {
        Variant.choose(variant);
        begin();
    }

    private void begin() {
        recorder = new ScriptRecorder();
        commands = new ScriptCommands(cluster -> recorder.begin(cluster, "play"));
        told = 0;
    }

    /**
     * Carries out one line.
     *
     * @return the trace and the events of this line, and the state after it
     */
    public String run(String line) {
        Json json = new Json().begin('{');
        step(line, json);
        return finish(json);
    }

    /**
     * Carries out several lines, and describes the state only once. This is much faster than a {@link #run} for each
     * line.
     *
     * @param text the lines, separated by line feeds
     * @return in {@code steps} the trace and the events of each line, and the state after all of them
     */
    public String replay(String text) {
        Json json = new Json().begin('{').name("steps").begin('[');
        for (String line : text.isEmpty() ? new String[0] : text.split("\n")) {
            step(line, json.begin('{'));
            json.end('}');
        }
        return finish(json.end(']'));
    }

    private void step(String line, Json json) {
        List<String> trace = List.of();
        try {
            trace = trace(line);
        } catch (ScriptError e) {
            json.name("error").value(e.getMessage());
        } catch (IllegalStateException | InvariantViolation e) {
            json.name("error").value("A check stopped this, so nothing has changed. " + e.getMessage());
            json.name("failed").value(true);
            begin();
        }
        json.name("trace").values(trace).name("events").begin('[');
        if (recorder.cluster() != null) {
            List<TraceEvent> events = recorder.events();
            events.subList(told, events.size()).forEach(event -> json.value(TraceWriter.line(event)));
            told = events.size();
        }
        json.end(']');
    }

    private List<String> trace(String line) {
        if (line.startsWith("#")) {
            recorder.explain(line.substring(1).strip());
            return List.of();
        }
        List<String> trace = commands.run(List.of(line));
        recorder.commandDone();
        return trace;
    }

    private String finish(Json json) {
        if (recorder.cluster() == null) {
            PlayState.describe(NO_NODES, List.of(), json);
        } else {
            PlayState.describe(recorder.cluster(), recorder.idsInFlight(), json);
        }
        return json.end('}').toString();
    }
}
