package io.ringleader.lab.play;

import io.ringleader.lab.trace.TraceEvent;
import org.teavm.extension.spi.reflection.SimpleReflectionPolicy;

/**
 * Tells TeaVM to keep the names of the fields of trace events, because {@code TraceWriter} writes them. TeaVM finds this
 * class by a file in {@code META-INF/services}.
 */
public final class TraceFields extends SimpleReflectionPolicy {
    @Override
    protected void setup() {
        selectClasses(extending(TraceEvent.class)).reflectableFields(field -> true);
    }
}
