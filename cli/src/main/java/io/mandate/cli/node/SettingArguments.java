package io.mandate.cli.node;

import io.mandate.cli.node.Setting.Shape;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The settings of a command line in Go's forms: one hyphen or two, and the value after a space or an equals sign. */
final class SettingArguments {
    private SettingArguments() {}

    static List<Setting> read(List<String> arguments, SettingNames names, Findings findings) {
        List<Setting> settings = new ArrayList<>();
        Deque<String> rest = new ArrayDeque<>(arguments);
        while (!rest.isEmpty()) {
            String word = rest.pop();
            if (word.equals("--") || word.isEmpty()) {
                continue;
            }
            if (!word.startsWith("-")) {
                findings.fault("'" + word + "' follows no flag that takes it: quote a value with spaces, and write the"
                        + " value of a switch after an equals sign, as in --auto-tls=false");
                continue;
            }
            String[] parts = word.split("=", 2);
            String name = nameOf(parts[0]);
            Optional<Shape> shape = names.shapeOf(name);
            Optional<String> value = parts.length == 2 ? Optional.of(parts[1]) : next(parts[0], rest, names, findings);
            if (shape.isEmpty()) {
                // The message omits the value, which may be a password.
                findings.fault("there is no option '" + parts[0] + "'" + names.hint(name, "--"));
            } else if (value.isEmpty()) {
                findings.fault(parts[0] + " has no value");
            } else {
                settings.add(new Setting(name, value.get(), Setting.Source.FLAG, parts[0]));
            }
        }
        return settings;
    }

    private static String nameOf(String flag) {
        return SettingNames.canonical(flag.replaceFirst("^--?", ""));
    }

    /**
     * Returns the value of {@code flag}, and consumes the next word if that is the value. Empty if the next word is
     * another flag, as happens when a shell variable was empty. If {@code flag} is written as the help lists it, only
     * another listed flag or {@code --} counts as a flag, so that a value may begin with hyphens.
     */
    private static Optional<String> next(String flag, Deque<String> rest, SettingNames names, Findings findings) {
        if (names.shapeOf(nameOf(flag)).equals(Optional.of(Shape.SWITCH))) {
            return Optional.of("true");
        }
        String word = rest.peek();
        if (word == null || !word.startsWith("-")) {
            return Optional.ofNullable(rest.poll());
        }
        String other = word.split("=", 2)[0];
        boolean isKnown = names.shapeOf(nameOf(other)).isPresent();
        boolean isFlag =
                isListed(flag, names) ? isListed(other, names) || word.equals("--") : isKnown || word.startsWith("--");
        if (isFlag) {
            return Optional.empty();
        }
        if (isKnown || word.startsWith("--")) {
            findings.ignored(other, "it is taken as the value of " + flag, true);
        }
        return Optional.of(rest.pop());
    }

    private static boolean isListed(String flag, SettingNames names) {
        return flag.startsWith("--") && names.flagOf(nameOf(flag)).isPresent();
    }
}
