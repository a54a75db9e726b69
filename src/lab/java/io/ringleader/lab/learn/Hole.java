package io.ringleader.lab.learn;

import io.ringleader.lab.mutants.SourceMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of a method that the reader writes in an {@link Exercise}.
 *
 * @param from the text where the part begins; empty for the beginning of the method
 * @param until the text where the code continues; empty for the end of the method
 * @param draft the lines of code that the reader finds in the hole, if any
 */
record Hole(MethodName method, String from, String until, List<String> draft) {
    /** Returns the source with the comment and the draft in the hole. */
    String cut(String source, String comment) {
        List<String> lines = new ArrayList<>();
        comment.lines().forEach(line -> lines.add(("// " + line).stripTrailing()));
        lines.addAll(draft);
        if (draft.isEmpty() && until.isEmpty()) {
            lines.add("throw new UnsupportedOperationException(\"Write " + method + ".\");");
        }
        return fill(source, lines);
    }

    /**
     * Returns the source with these lines in the hole.
     *
     * @throws IllegalStateException if the source was changed, so that it does not contain the hole exactly once
     */
    String fill(String source, List<String> lines) {
        List<String> found = SourceMethod.all(source).stream()
                .filter(each -> each.type().equals(method.type()) && each.name().equals(method.name()))
                .flatMap(each -> fill(source, each, lines).stream())
                .toList();
        if (found.size() != 1) {
            throw new IllegalStateException("An exercise removes " + method + " from \"" + from + "\" until \"" + until
                    + "\". " + method.source() + " has " + found.size() + " such places, not one.");
        }
        return found.get(0);
    }

    private Optional<String> fill(String source, SourceMethod around, List<String> lines) {
        int start = from.isEmpty() ? around.bodyStart() + 1 : source.indexOf(from, around.bodyStart());
        int end = until.isEmpty() ? around.bodyEnd() - 1 : source.indexOf(until, start);
        if (start < 0 || end < start || end >= around.bodyEnd()) {
            return Optional.empty();
        }
        String newLine = "\n" + " ".repeat(from.isEmpty() ? indent(source, around.start()) + 4 : indent(source, start));
        return Optional.of(source.substring(0, start).stripTrailing()
                + newLine
                + String.join(newLine, lines)
                + (until.isEmpty() ? newLine.substring(0, newLine.length() - 4) : "\n" + newLine)
                + source.substring(end).stripLeading());
    }

    private static int indent(String source, int offset) {
        String rest = source.substring(source.lastIndexOf('\n', offset) + 1);
        return rest.length() - rest.stripLeading().length();
    }
}
