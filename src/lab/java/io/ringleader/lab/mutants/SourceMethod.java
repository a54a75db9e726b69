package io.ringleader.lab.mutants;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.tools.ToolProvider;

/**
 * A method or constructor with a body, and where it is in its source. Needs only the JDK.
 *
 * @param type the simple name of the class around it
 * @param name the name of the method, {@code <init>} for a constructor
 * @param start the position of its first character, without its comment
 * @param bodyStart the position of the opening brace
 * @param bodyEnd the position after the closing brace
 * @param callsConstructor whether the body begins with {@code this(...)} or {@code super(...)}
 */
public record SourceMethod(String type, String name, int start, int bodyStart, int bodyEnd, boolean callsConstructor) {
    /** Returns the methods of a source in their order, without the methods inside of other methods. */
    public static List<SourceMethod> all(String source) {
        JavacTask task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none"), null, List.of(new SourceText("Source.java", source)));
        SourcePositions positions = Trees.instance(task).getSourcePositions();
        List<SourceMethod> found = new ArrayList<>();
        try {
            for (CompilationUnitTree unit : task.parse()) {
                new Finder(unit, positions, found).scan(unit, "");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    /** Returns the method whose body contains the whole text between these positions. */
    static Optional<SourceMethod> around(String source, int start, int end) {
        return all(source).stream()
                .filter(method -> method.bodyStart() < start && end < method.bodyEnd())
                .findFirst();
    }

    /**
     * Collects the methods of a source. The second parameter of each visit is the name of the class around the method.
     */
    private static final class Finder extends TreeScanner<Void, String> {
        private final CompilationUnitTree unit;
        private final SourcePositions positions;
        private final List<SourceMethod> found;

        Finder(CompilationUnitTree unit, SourcePositions positions, List<SourceMethod> found) {
            this.unit = unit;
            this.positions = positions;
            this.found = found;
        }

        @Override
        public Void visitClass(ClassTree type, String outer) {
            return super.visitClass(type, type.getSimpleName().toString());
        }

        @Override
        public Void visitMethod(MethodTree method, String type) {
            BlockTree body = method.getBody();
            if (body != null) {
                found.add(new SourceMethod(
                        type,
                        method.getName().toString(),
                        (int) positions.getStartPosition(unit, method),
                        (int) positions.getStartPosition(unit, body),
                        (int) positions.getEndPosition(unit, body),
                        callsConstructor(body)));
            }
            return null;
        }

        private static boolean callsConstructor(BlockTree body) {
            return !body.getStatements().isEmpty()
                    && body.getStatements().get(0) instanceof ExpressionStatementTree statement
                    && statement.getExpression() instanceof MethodInvocationTree call
                    && call.getMethodSelect() instanceof IdentifierTree name
                    && (name.getName().contentEquals("this") || name.getName().contentEquals("super"));
        }
    }
}
