package io.ringleader.lab.mutants;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import javax.tools.ToolProvider;

/**
 * Finds out which mutants a test reaches. A probe is a statement that sets a flag. It stands before the statement that
 * a mutant changes. A test that passes no probe of a mutant cannot notice this mutant.
 */
public final class Probes {
    /** The flags, in the order of the mutants. The code under test sets them. */
    public static boolean[] reached;

    private Probes() {}

    /** Returns the original sources that these mutants change, with the probes in them. */
    static List<SourceText> inserted(List<Mutant> mutants) throws IOException {
        Map<String, String> sources = new TreeMap<>();
        Map<String, NavigableMap<Integer, String>> probes = new TreeMap<>();
        for (int i = 0; i < mutants.size(); i++) {
            String probe = Probes.class.getName() + ".reached[" + i + "] = true;";
            for (Edit edit : mutants.get(i).edits()) {
                String source = Files.readString(edit.source());
                sources.put(edit.file(), source);
                int start = edit.position(source);
                for (int place : places(source, start, start + edit.from().length())) {
                    probes.computeIfAbsent(edit.file(), file -> new TreeMap<>()).merge(place, probe, String::concat);
                }
            }
        }
        List<SourceText> probed = new ArrayList<>();
        probes.forEach((file, places) -> {
            StringBuilder source = new StringBuilder(sources.get(file));
            places.descendingMap().forEach((place, probe) -> source.insert(place.intValue(), probe));
            probed.add(new SourceText(file, source.toString()));
        });
        return probed;
    }

    /**
     * Returns where the probes for the text between these positions belong. If the text is in no block, such as a
     * constant, each method of the source gets a probe.
     */
    static List<Integer> places(String source, int start, int end) throws IOException {
        JavacTask task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none"), null, List.of(new SourceText("Source.java", source)));
        SourcePositions positions = Trees.instance(task).getSourcePositions();
        CompilationUnitTree unit = task.parse().iterator().next();
        List<Integer> innermost = new ArrayList<>();
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitBlock(BlockTree block, Void unused) {
                if (positions.getStartPosition(unit, block) < start && end < positions.getEndPosition(unit, block)) {
                    for (StatementTree statement : block.getStatements()) {
                        if (positions.getEndPosition(unit, statement) > start) {
                            innermost.add(0, (int) positions.getStartPosition(unit, statement));
                            break;
                        }
                    }
                }
                return super.visitBlock(block, unused);
            }
        }.scan(unit, null);
        // Java allows no statement before this(...) or super(...).
        innermost.removeIf(place -> source.startsWith("this(", place) || source.startsWith("super(", place));
        if (!innermost.isEmpty()) {
            return innermost.subList(0, 1);
        }
        return SourceMethod.all(source).stream()
                .filter(method -> !method.callsConstructor())
                .map(method -> method.bodyStart() + 1)
                .toList();
    }
}
