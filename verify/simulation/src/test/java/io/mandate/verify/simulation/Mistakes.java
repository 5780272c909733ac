package io.mandate.verify.simulation;

import java.time.Instant;
import net.bytebuddy.asm.Advice;

/** Mistakes that fit several methods. */
public final class Mistakes {
    private Mistakes() {}

    /** The rule that the method states always agrees. */
    public static final class AlwaysTrue {
        private AlwaysTrue() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return true;
        }

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // it is the result of the method
        static void returned(@Advice.Return(readOnly = false) boolean agrees) {
            agrees = true;
        }
    }

    /** The rule that the method states never agrees. */
    public static final class AlwaysFalse {
        private AlwaysFalse() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Return(readOnly = false) boolean agrees) {
            agrees = false;
        }
    }

    /** The time that the method returns is a day too late. */
    public static final class DayLater {
        private DayLater() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Return(readOnly = false) Instant time) {
            time = time.plusSeconds(86_400);
        }
    }

    /** The method does nothing. */
    public static final class Nothing {
        private Nothing() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return true;
        }
    }
}
