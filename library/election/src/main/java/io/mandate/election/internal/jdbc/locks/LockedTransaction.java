package io.mandate.election.internal.jdbc.locks;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.ReadPoint;
import io.mandate.election.internal.jdbc.fence.transaction.LockFence;
import io.mandate.election.internal.jdbc.loan.SqlText;
import io.mandate.election.internal.jdbc.runs.RunConnection;
import io.mandate.election.internal.jdbc.sessions.FenceTables;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The fences of the locks under which one transaction has worked. Confined to the transaction's thread.
 *
 * <p>Nobody knows at the first statement whether a transaction will write, so it passes the fences unless it is
 * declared read-only or cannot. In these cases it passes them before its first write.
 */
final class LockedTransaction {
    private record Passed(Term term, GuardedLocks.Lane lane, LockFence fence) {}

    private final GuardedLocks locks;
    private final DataSource source;
    private final Connection real;

    /** The terms whose fences are passed before the next statement. */
    private final Set<Term> due = new LinkedHashSet<>();

    private final SequencedMap<Term, Passed> passed = new LinkedHashMap<>();

    /** How many fences were passed before each savepoint. One without an entry is older than all of them. */
    private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>();

    /** Why a fence was not passed. The application may catch that, and must not commit. */
    private @Nullable Exception failure;

    private boolean isOutOfReach;

    /** The term for which the application passes a fence of its own, which checks the snapshot as it wishes. */
    private @Nullable Term checkedElsewhere;

    LockedTransaction(GuardedLocks locks, DataSource source, Connection real) {
        this.locks = locks;
        this.source = source;
        this.real = real;
    }

    void add(Term term) {
        if (!passed.containsKey(term)) {
            due.add(term);
        }
    }

    /** Forgets the locks that were released before a statement came, as the listeners of a commit may find them. */
    void forgetReleased() {
        due.removeIf(LockTerms::isReleased);
    }

    void acceptOldSnapshot(Term term) {
        checkedElsewhere = term;
    }

    void beforeStatement(String sql, boolean isReadOnly) throws Exception {
        requireNoFailure();
        if (due.isEmpty() || SqlText.isSetting(sql) || SqlText.begins(sql, "ROLLBACK")) {
            return;
        }
        boolean writes = !SqlText.onlyReads(sql, real);
        if (writes || !(isReadOnly || isOutOfReach)) {
            passDue(writes);
        }
    }

    /** Passes one fence now, and returns whether another holder may have written since the reads. */
    boolean passAfter(ReadPoint reads, Term term) {
        add(term);
        try {
            return due.contains(term) && (RunConnection.refusesWrites(real) || pass(term, reads, false));
        } catch (SQLException | RuntimeException keptForNextStatement) {
            return false;
        }
    }

    private void passDue(boolean writes) throws SQLException {
        if (!RunConnection.refusesWrites(real)) {
            for (Term term : List.copyOf(due)) {
                pass(term, null, writes);
            }
        }
    }

    private boolean pass(Term term, @Nullable ReadPoint reads, boolean writes) throws SQLException {
        try {
            LockTerms.requireHeld(term);
            try {
                return passOrCreate(term, reads);
            } catch (SQLException refused) {
                if (SqlFailures.isConflict(refused)) {
                    throw LockTerms.outdated(term, refused);
                } else if (!FenceTables.areOutOfReach(real, refused)) {
                    throw refused;
                } else if (writes && !SqlFailures.isReadOnly(refused)) {
                    throw FenceTables.withRemedy(refused);
                }
                isOutOfReach = true;
                return true;
            }
        } catch (SQLException | RuntimeException refused) {
            failure = refused;
            throw refused;
        }
    }

    private boolean passOrCreate(Term term, @Nullable ReadPoint reads) throws SQLException {
        try {
            if (passed.isEmpty()) {
                locks.requireReach(real, source);
            }
            return passInLane(term, reads);
        } catch (SQLException refused) {
            if (SqlFailures.isMissingTable(refused) && locks.createTables(real, source)) {
                return passInLane(term, reads);
            }
            throw refused;
        }
    }

    private boolean passInLane(Term term, @Nullable ReadPoint reads) throws SQLException {

        GuardedLocks.Lane lane = locks.takeLane(term, real);
        try {
            JdbcGuardOptions settings = locks.settingsOf(source);
            LockFence fence = new LockFence(
                    source, term == checkedElsewhere ? settings.acceptingOldSnapshots() : settings, term, lane.index());
            boolean outdates = fence.pass(real, term, reads);
            passed.put(term, new Passed(term, lane, fence));
            due.remove(term);
            return outdates;
        } catch (SQLException | RuntimeException refused) {
            locks.release(term, lane);
            throw refused;
        }
    }

    void savepointSet(Object savepoint) {
        savepoints.put(savepoint, passed.size());
    }

    void rolledBackTo(Object savepoint) {
        undo(savepoints.getOrDefault(savepoint, 0));
    }

    /** Notes that the transaction may have ended unseen, so that the next statement passes all fences again. */
    void mayHaveEnded() {
        undo(0);
    }

    private void undo(int kept) {
        while (passed.size() > kept) {
            Passed last = passed.pollLastEntry().getValue();
            locks.release(last.term, last.lane);
            due.add(last.term);
        }
    }

    /** Throws unless the transaction may commit. A lock that was released in order has had no rival at its fence. */
    void requireCommittable(boolean isReadOnly) throws Exception {
        requireNoFailure();
        Stream.concat(passed.keySet().stream(), isReadOnly || isOutOfReach ? Stream.empty() : due.stream())
                .filter(term -> !LockTerms.isReleased(term))
                .forEach(LockTerms::requireHeld);
    }

    private void requireNoFailure() throws Exception {
        if (failure != null) {
            throw failure;
        }
    }

    /** Throws in place of a failure of the session if a lock was lost, because its next holder ends that session. */
    void explain(SQLException ofSession) {
        try {
            passed.keySet().stream().filter(term -> !LockTerms.isReleased(term)).forEach(LockTerms::requireHeld);
        } catch (TermEndedException lost) {
            lost.addSuppressed(ofSession);
            throw lost;
        }
        passed.keySet().stream()
                .findFirst()
                .filter(LockTerms::isReleased)
                .ifPresent(term -> ofSession.addSuppressed(LockTerms.outlasted(term)));
    }

    void end(boolean hasCommitted) {
        if (hasCommitted) {
            passed.values().forEach(each -> each.fence.committed());
        }
        undo(0);
    }
}
