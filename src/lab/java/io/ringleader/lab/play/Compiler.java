package io.ringleader.lab.play;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.teavm.backend.javascript.JSModuleType;
import org.teavm.diagnostics.DefaultProblemTextConsumer;
import org.teavm.diagnostics.Problem;
import org.teavm.tooling.TeaVMTargetType;
import org.teavm.tooling.TeaVMTool;
import org.teavm.tooling.TeaVMToolException;
import org.teavm.vm.TeaVMOptimizationLevel;

/** Compiles {@link Engine} and everything that it uses to one file of JavaScript. */
final class Compiler {
    private Compiler() {}

    /**
     * @param classPath where the classes are. A class is taken from the first place that has it
     * @param isReadable whether the JavaScript keeps the names of classes and methods, for a profiler
     */
    static void compile(List<Path> classPath, boolean isReadable, Path file) throws IOException {
        TeaVMTool tool = new TeaVMTool();
        tool.setTargetType(TeaVMTargetType.JAVASCRIPT);
        tool.setJsModuleType(JSModuleType.NONE);
        tool.setOptimizationLevel(TeaVMOptimizationLevel.ADVANCED);
        tool.setObfuscated(!isReadable);
        tool.getTransformers().add(TreeMapRepair.class.getName());
        tool.setMainClass(Engine.class.getName());
        tool.setClassPath(classPath.stream().map(Path::toFile).toList());
        tool.setTargetDirectory(file.getParent().toFile());
        tool.setTargetFileName(file.getFileName().toString());
        try {
            tool.generate();
        } catch (TeaVMToolException e) {
            throw new IOException("TeaVM cannot compile the engine.", e);
        }
        List<Problem> problems = tool.getProblemProvider().getSevereProblems();
        if (!problems.isEmpty()) {
            throw new IOException("TeaVM cannot compile the engine:\n"
                    + problems.stream().map(Compiler::text).collect(Collectors.joining("\n")));
        }
    }

    private static String text(Problem problem) {
        DefaultProblemTextConsumer text = new DefaultProblemTextConsumer();
        problem.render(text);
        return text.getText() + " at " + problem.getLocation();
    }
}
