package io.ringleader.cli.serve;

import io.ringleader.config.CommandOrder;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --order} of {@code serve}, {@code proxy} and {@code local}. */
public final class OrderOption {
    @Option(
            names = "--order",
            paramLabel = "connection|key",
            converter = Converter.class,
            description = "Which commands of a pipeline take effect in the order sent: those of the whole connection"
                    + " (default), or only those for the same key, which is faster.")
    private CommandOrder order = CommandOrder.CONNECTION;

    CommandOrder get() {
        return order;
    }

    /** Returns the arguments that give another process the same order. */
    public List<String> arguments() {
        return order == CommandOrder.CONNECTION ? List.of() : List.of("--order=" + order.word());
    }

    static final class Converter implements ITypeConverter<CommandOrder> {
        @Override
        public CommandOrder convert(String word) {
            return CommandOrder.of(word)
                    .orElseThrow(() -> new TypeConversionException("\"" + word + "\" must be connection or key."));
        }
    }
}
