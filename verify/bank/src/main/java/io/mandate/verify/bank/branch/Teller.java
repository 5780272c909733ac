package io.mandate.verify.bank.branch;

import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Transfer;
import java.util.List;

/** Makes transfers one after the other, and reports how each has ended. */
record Teller(Office office, List<Transfer> transfers) implements Runnable {
    /** At SERIALIZABLE, PostgreSQL finds conflicts also between different rows of one page. */
    private static final int ATTEMPTS_MAX = 50;

    @Override
    public void run() {
        for (Transfer transfer : transfers) {
            try (Locks locks = new Locks(office, transfer)) {
                Kind outcome = untilNoConflict(transfer, locks);
                office.report(outcome, transfer.id());
                if (outcome == Kind.COMMITTED && transfer.repeats()) {
                    untilNoConflict(transfer, locks);
                }
            }
        }
    }

    private Kind untilNoConflict(Transfer transfer, Locks locks) {
        for (int attempts = 1; ; attempts++) {
            Attempt attempt = new Attempt(office, transfer, locks);
            office.pool.beginWork();
            try {
                attempt.run();
                return Kind.COMMITTED;
            } catch (Exception thrown) {
                Failure failure = new Failure(thrown);
                if (!failure.isConflict() || attempts == ATTEMPTS_MAX) {
                    office.report(explanation(failure, locks), transfer + ": " + failure);
                    return attempt.mayHaveCommitted(failure) ? Kind.UNKNOWN : Kind.NOT_WRITTEN;
                }
                office.report(Kind.CONFLICT, transfer.id());
                Pause.upTo(Math.min(2 * attempts, 50));
            } finally {
                if (locks.areLost()) {
                    office.pool.noteStall();
                }
            }
        }
    }

    private Kind explanation(Failure failure, Locks locks) {
        if (locks.areLost() && failure.isSessionEnded()) {
            return Kind.STALE_ENDED;
        }
        if (locks.areLost() && failure.isStale()) {
            return Kind.STALE_REFUSED;
        }
        return office.pool.isLateKill(failure) ? Kind.LATE_KILL : Kind.TRANSFER_FAILED;
    }
}
