package io.ringleader.lab.play;

import org.teavm.model.BasicBlock;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassHolderTransformer;
import org.teavm.model.ClassHolderTransformerContext;
import org.teavm.model.MethodDescriptor;
import org.teavm.model.Program;
import org.teavm.model.instructions.ExitInstruction;
import org.teavm.model.instructions.InvocationType;
import org.teavm.model.instructions.InvokeInstruction;

/**
 * Repairs the {@code TreeMap} of TeaVM 0.16. After {@code remove()}, its iterator ignores the end of a view, so {@code
 * headMap(key).clear()} clears the whole map. Raft's log, the disk of a node and the specification all use that call.
 *
 * <p>This class makes {@code remove()} check for the end of the view, as {@code next()} does.
 */
public final class TreeMapRepair implements ClassHolderTransformer {
    @Override
    public void transformClass(ClassHolder type, ClassHolderTransformerContext context) {
        if (!type.getName().equals("java.util.TreeMap$EntryIterator")) {
            return;
        }
        Program remove =
                type.getMethod(new MethodDescriptor("remove", void.class)).getProgram();
        for (BasicBlock block : remove.getBasicBlocks()) {
            if (block.getLastInstruction() instanceof ExitInstruction exit) {
                InvokeInstruction check = new InvokeInstruction();
                check.setType(InvocationType.SPECIAL);
                check.setInstance(remove.variableAt(0));
                check.setMethod(type.getMethod(new MethodDescriptor("checkFinished", void.class))
                        .getReference());
                exit.insertPrevious(check);
            }
        }
    }
}
