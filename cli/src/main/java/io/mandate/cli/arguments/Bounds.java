package io.mandate.cli.arguments;

import io.mandate.cli.exit.SettingException;
import java.time.Duration;

/**
 * Checks that the values of options are within bounds. It is used where the store's own refusal would not name the
 * option, or where an addition would overflow.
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

    /**
     * Refuses zero and any duration above {@code most}. Negative durations are not checked, because
     * {@link DurationConverter} returns none.
     */
    public static Duration positive(String option, Duration value, Duration most) {
        if (value.isZero() || value.compareTo(most) > 0) {
            throw new SettingException(
                    option + " " + value.toMillis() + " ms must be above 0 and at most " + most.toHours() + " hours");
        }
        return value;
    }
}
