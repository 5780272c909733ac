package io.mandate.cli.arguments;

import io.mandate.cli.exit.SettingException;
import java.util.Locale;

/** Parses the value of a boolean setting from a flag, a variable or a file, as Go or YAML 1.1 spell it. */
public final class Switches {
    private Switches() {}

    /**
     * Whether the value means on.
     *
     * @param name of the flag or variable, for the message
     * @throws SettingException if it means neither on nor off
     */
    public static boolean isOn(String name, String value) {
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "true", "t", "1", "yes", "on" -> true;
            case "false", "f", "0", "no", "off" -> false;
            default -> throw new SettingException(name + " '" + value + "' must be true or false");
        };
    }
}
