package io.mandate.cli.arguments;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Names an option or parameter whose value picocli cannot convert, in one line. */
public final class WrongValue {
    private static final Set<Class<?>> NUMBERS = Set.of(int.class, Integer.class, long.class, Long.class);

    private WrongValue() {}

    /** Returns the message if picocli refused the value of an argument; empty for any other usage error. */
    public static Optional<String> reason(ParameterException refused) {
        ArgSpec argument = refused.getArgSpec();
        if (argument == null || refused.getValue() == null) {
            return Optional.empty();
        }
        String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
        if (argument.type().isEnum() && argument.converters().length == 0) {
            List<String> words = Stream.of(argument.type().getEnumConstants())
                    .map(word -> word.toString().toLowerCase(Locale.ROOT))
                    .toList();
            return Optional.of(name + " '" + refused.getValue() + "' must be one of " + String.join(", ", words)
                    + Spelling.hint(refused.getValue(), words));
        }
        if (NUMBERS.contains(argument.type()) && argument.converters().length == 0) {
            boolean isInt = argument.type() == int.class || argument.type() == Integer.class;
            return Optional.of(name + " '" + refused.getValue() + "' must be a whole number"
                    + (refused.getValue().matches("-?\\d+")
                            ? " of at most " + (isInt ? Integer.MAX_VALUE : Long.MAX_VALUE)
                            : ""));
        }
        return Optional.of(
                refused.getCause() instanceof TypeConversionException unreadable
                        ? name + ": " + unreadable.getMessage()
                        : name + " '" + refused.getValue() + "' must have the form " + argument.paramLabel());
    }
}
