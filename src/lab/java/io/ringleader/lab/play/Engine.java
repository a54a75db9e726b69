package io.ringleader.lab.play;

import io.ringleader.lab.learn.PlaySession;
import io.ringleader.lab.script.Variant;
import java.util.List;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;

/** Runs Raft for the scripts of the page. TeaVM compiles this class and the classes of Raft to JavaScript. */
public final class Engine {
    /** A JavaScript function that takes a text and returns a text. */
    @JSFunctor
    public interface TextFunction extends JSObject {
        String apply(String text);
    }

    private static PlaySession session = new PlaySession(Variant.REAL);

    private Engine() {}

    /**
     * Defines the global object {@code engine}.
     *
     * @param variants the names of the variants of Raft that have a bug on purpose. {@code Weaver} has added them to
     *     the classes
     */
    public static void main(String[] variants) {
        List<String> woven = List.of(variants);
        publish(variant -> open(variant, woven), line -> session.run(line), lines -> session.replay(lines));
    }

    private static String open(String variant, List<String> woven) {
        if (!variant.equals(Variant.REAL) && !woven.contains(variant)) {
            throw new IllegalArgumentException(
                    "There is no variant \"" + variant + "\". The variants are " + String.join(", ", woven) + ".");
        }
        session = new PlaySession(variant);
        return session.replay("");
    }

    @JSBody(
            params = {"open", "run", "replay"},
            script = "globalThis.engine = {open: open, run: run, replay: replay};")
    private static native void publish(TextFunction open, TextFunction run, TextFunction replay);
}
