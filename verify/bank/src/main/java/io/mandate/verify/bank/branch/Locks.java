package io.mandate.verify.bank.branch;

import io.mandate.election.DistributedLock;
import io.mandate.election.LockHandle;
import io.mandate.election.Term;
import io.mandate.election.spi.TermText;
import io.mandate.verify.bank.plan.Transfer;
import io.mandate.verify.bank.plan.Transfer.Stall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The locks of one transfer, which it keeps through its retries unless it stalls. */
final class Locks implements AutoCloseable {
    /** Several times the 50 ms that a successor grants, and far less than its lock timeout. */
    private static final Duration STALL = Duration.ofMillis(300);

    private final Office office;
    private final Transfer transfer;
    private final List<DistributedLock> locks = new ArrayList<>();
    private final List<LockHandle> held = new ArrayList<>();
    private final Map<Integer, Term> terms = new HashMap<>();
    private boolean lost;

    Locks(Office office, Transfer transfer) {
        this.office = office;
        this.transfer = transfer;
    }

    /** Takes both locks, unless an earlier attempt has. */
    void take() throws InterruptedException {
        if (!terms.isEmpty()) {
            return;
        }
        for (int account : transfer.accounts()) {
            DistributedLock lock = office.election(Office.resource(account)).lock();
            locks.add(lock);
            LockHandle handle = lock.acquire();
            held.add(handle);
            // A term from a text has no deadline, so only the database stops it, as after an unnoticed pause.
            terms.put(account, hidesDeadline() ? TermText.parse(TermText.of(handle.term())) : handle.term());
        }
    }

    /** A session guard also admits a term that knows of its end, so there every second stalled holder knows. */
    private boolean hidesDeadline() {
        return transfer.stalls() && (!office.setup.way().hasSessionGuard() || transfer.id() % 2 == 0);
    }

    Term term(int account) {
        return Objects.requireNonNull(terms.get(account));
    }

    /** If the transfer is to stall here, lets its successors have the locks, and pauses. */
    void reach(Stall point) throws InterruptedException {
        if (point == transfer.stall() && !lost) {
            lost = true;
            release();
            Thread.sleep(STALL.toMillis());
        }
    }

    boolean areLost() {
        return lost;
    }

    private void release() {
        held.forEach(LockHandle::close);
        held.clear();
    }

    @Override
    public void close() {
        release();
        locks.forEach(DistributedLock::close);
    }
}
