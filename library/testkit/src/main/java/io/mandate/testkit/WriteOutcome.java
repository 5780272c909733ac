package io.mandate.testkit;

import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;

/**
 * The outcome that a guard has reported for a write, derived from whether the call returned or which exception it
 * threw. The conformance tests compare it with the resource's actual content.
 */
enum WriteOutcome {
    WRITTEN,
    NOT_WRITTEN,
    UNKNOWN;

    static WriteOutcome of(Runnable write) {
        try {
            write.run();
            return WRITTEN;
        } catch (OutcomeUnknownException unknown) {
            return UNKNOWN;
        } catch (GuardException | TermEndedException refused) {
            return NOT_WRITTEN;
        }
    }
}
