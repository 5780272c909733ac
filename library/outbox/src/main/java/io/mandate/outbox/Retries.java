package io.mandate.outbox;

import io.mandate.election.internal.shared.ExceptionText;
import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.State;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Decides what becomes of a message whose attempt has not finished it. Pure, but for the jitter. */
final class Retries {
    /**
     * Calls begin only this long after the first one. With the longest call, that is the day for which services keep
     * keys.
     */
    static final Duration WINDOW = Duration.ofHours(23);

    private static final Duration PAUSE_MAX = Duration.ofHours(1);
    private static final Duration UNREADABLE_PAUSE = Duration.ofSeconds(5);

    /** From this many lost leases on, a message runs alone, so that further losses are its own. */
    private static final int LOSSES_OF_SUSPECT = 2;

    private static final int LOSSES_MAX = 4;

    private Retries() {}

    static Outcomes.Next afterFailure(Claim claim, Duration took, Throwable failure) {
        long longest = Math.min(PAUSE_MAX.toMillis(), 2_000L << Math.min(claim.failures(), 20));
        Duration pause = Duration.ofMillis(ThreadLocalRandom.current().nextLong(longest / 2, longest));
        boolean isLast = failure instanceof UndeliverableException
                || isLate(claim.ageMillis() + took.plus(pause).toMillis());
        return new Outcomes.Next(
                isLast ? State.DEAD : State.RETRY,
                isLast ? Duration.ZERO : pause,
                true,
                false,
                ExceptionText.of(failure));
    }

    static boolean isLate(long ageMillis) {
        return ageMillis >= WINDOW.toMillis();
    }

    /** For a message whose time for retries has passed while it waited. It keeps the cause of its last failure. */
    static Outcomes.Next late() {
        return new Outcomes.Next(State.DEAD, Duration.ZERO, false, false, null);
    }

    static Outcomes.Next hung() {
        return new Outcomes.Next(
                State.DEAD,
                Duration.ZERO,
                true,
                false,
                "its handler has not returned, although it was interrupted at its time limit: give the call a timeout");
    }

    static Outcomes.Next afterLostLease(Claim claim) {
        int losses = claim.losses() + 1;
        return new Outcomes.Next(
                losses >= LOSSES_MAX ? State.DEAD : waiting(losses),
                Duration.ZERO,
                true,
                true,
                "its instance has died, frozen or hung in " + losses + " of its attempts");
    }

    /** For a message that this instance cannot read. It waits for one that can, for however long. */
    static Outcomes.Next unreadable(Throwable failure) {
        // A parser's message quotes the payload.
        String why = failure instanceof NoSuchFieldException
                ? "it has a field that this version lacks"
                : failure.getClass().getName();
        return new Outcomes.Next(
                State.UNREADABLE, UNREADABLE_PAUSE, false, false, "waits for an instance that can read it: " + why);
    }

    static Outcomes.Next givenBack(State from) {
        return new Outcomes.Next(from, Duration.ZERO, false, false, null);
    }

    private static State waiting(int losses) {
        return losses >= LOSSES_OF_SUSPECT ? State.SUSPECT : State.RETRY;
    }
}
