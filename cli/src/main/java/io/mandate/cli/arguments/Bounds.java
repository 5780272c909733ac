package io.mandate.cli.arguments;

import io.mandate.cli.exit.SettingException;
import java.time.Duration;

/**
 * Checks the bounds of options where the store's own refusal would not name the option, or an addition would overflow.
 */
public final class Bounds {
    private Bounds() {}

    /** Refuses a value below {@code least}. */
    public static long atLeast(String option, long value, long least) {
        if (value < least) {
            throw new SettingException(option + " " + value + " must be " + least + " or more");
        }
        return value;
    }

    /** Refuses a value outside of the bounds. */
    public static long within(String option, long value, long least, long most) {
        if (value < least || value > most) {
            throw new SettingException(option + " " + value + " must be " + least + " to " + most);
        }
        return value;
    }

    /** Refuses zero, negative durations and any above {@code most}. */
    public static Duration positive(String option, Duration value, Duration most) {
        if (value.isZero() || value.compareTo(most) > 0) {
            throw new SettingException(
                    option + " " + value.toMillis() + " ms must be above 0 and at most " + most.toHours() + " hours");
        }
        return value;
    }
}
