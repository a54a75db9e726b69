package io.ringleader.lab.ringletjudge;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.project.StudentCode;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;

/**
 * Finds a real clock in a class of the replicated state, and in the student's code that this class uses. The search reads
 * the sources, because no run can show this mistake: the judge simulates time, so the real clock hardly moves in a run.
 */
final class ClockSearch extends TreePathScanner<Void, Void> {
    /** Matches a class, a dot, and the signature of a method or a constructor. */
    private static final Pattern CLOCK = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.System\\.(currentTimeMillis|nanoTime)\\(\\)",
            "java\\.time\\.[\\w.]+\\.(now|dateNow|system(UTC|DefaultZone)?|tick\\w+)\\(.*",
            "java\\.util\\.(Date\\.Date\\(\\)|GregorianCalendar\\.GregorianCalendar\\(\\)|Calendar\\.getInstance.*)",
            "java\\.lang\\.management\\.RuntimeMXBean\\.getUptime\\(\\)"));

    private static final String EXPLANATION = """
            because %s reads a clock: %s at %s.
              Each replica applies an entry at another time, and applies it again after a restart. Suppose an item lives
              for 3 s, and the leader acknowledges an incr after 2 s. A replica that applies the incr 2 s later finds the
              item expired, so this replica loses an acknowledged write. A clock does the same harm in read, which then hides
              an item that other replicas still show, and in save, which then omits an item that later entries need.
              Use no clock here, not even for printing. Only an entry may end an item: see the alarms of stage 4.""";

    private final Trees trees;
    private final String name;
    private final Set<Element> reached = new HashSet<>();
    private final Queue<Element> unread = new ArrayDeque<>();

    private ClockSearch(Trees trees, String name) {
        this.trees = trees;
        this.name = name;
    }

    /**
     * @param sources must compile
     * @param name of the class, such as "Store"
     * @throws Mistake with the line that reads a clock
     */
    static void judge(List<? extends JavaFileObject> sources, String name) throws IOException {
        List<String> options = List.of("-proc:none", "-cp", StudentCode.judge().toString());
        JavacTask task = (JavacTask)
                ToolProvider.getSystemJavaCompiler().getTask(Writer.nullWriter(), null, null, options, null, sources);
        task.analyze();
        ClockSearch search = new ClockSearch(Trees.instance(task), name);
        search.reach(task.getElements().getTypeElement(name));
        while (!search.unread.isEmpty()) {
            TreePath declaration = search.trees.getPath(search.unread.remove());
            if (declaration != null) { // the JDK and the library have no sources here
                search.scan(declaration, null);
            }
        }
    }

    @Override
    public Void visitIdentifier(IdentifierTree tree, Void nothing) {
        checkUse();
        return super.visitIdentifier(tree, nothing);
    }

    @Override
    public Void visitMemberSelect(MemberSelectTree tree, Void nothing) {
        checkUse();
        return super.visitMemberSelect(tree, nothing);
    }

    @Override
    public Void visitMemberReference(MemberReferenceTree tree, Void nothing) {
        checkUse();
        return super.visitMemberReference(tree, nothing);
    }

    @Override
    public Void visitNewClass(NewClassTree tree, Void nothing) {
        checkUse();
        return super.visitNewClass(tree, nothing);
    }

    private void checkUse() {
        Element used = trees.getElement(getCurrentPath());
        if (used == null) {
            return;
        }
        String signature = used.getEnclosingElement() + "." + used;
        if (CLOCK.matcher(signature).matches()) {
            throw new Mistake(EXPLANATION.formatted(name, getCurrentPath().getLeaf(), place()));
        }
        // A call through an interface may reach any method of a new object. But a class with static helpers counts only
        // with the helpers that are used, because the router may use its other helpers.
        if (used.getKind() == ElementKind.CONSTRUCTOR) {
            reach(used.getEnclosingElement());
        } else if (used.getKind() == ElementKind.METHOD || used.getKind().isField()) {
            reach(used);
        }
    }

    private void reach(Element element) {
        if (reached.add(element)) {
            unread.add(element);
        }
    }

    private String place() {
        CompilationUnitTree file = getCurrentPath().getCompilationUnit();
        long position = trees.getSourcePositions()
                .getStartPosition(file, getCurrentPath().getLeaf());
        return file.getSourceFile().getName().substring(1) + ":"
                + file.getLineMap().getLineNumber(position);
    }
}
