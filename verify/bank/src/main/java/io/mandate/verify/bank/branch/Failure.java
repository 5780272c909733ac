package io.mandate.verify.bank.branch;

import io.mandate.election.TermEndedException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Why a transaction has failed, by the exception and its causes. */
record Failure(Exception thrown) {
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final int CONNECTION_KILLED = 1927;
    private static final int QUERY_INTERRUPTED = 1317;

    /** The SQLState with which MariaDB's driver reports that it has replaced a lost session. */
    private static final String RECONNECTED = "25S03";

    /** A serialization failure or a deadlock. */
    boolean isConflict() {
        return !isUnknown() && !isLockTimeout() && hasState("40001", "40P01");
    }

    boolean isLockTimeout() {
        return hasState("55P03", "57014") || any(cause -> cause.getErrorCode() == LOCK_WAIT_TIMEOUT);
    }

    /** MySQL has one SQLState for all conflicts, so only the text tells. */
    boolean isDeadlock() {
        return hasState("40P01")
                || any(cause -> String.valueOf(cause.getMessage()).contains("Deadlock found"));
    }

    boolean isStale() {
        return hasState("MN001") || has(StaleTokenException.class) || has(TermEndedException.class);
    }

    boolean isUnknown() {
        return has(OutcomeUnknownException.class);
    }

    /** A guard that finds its successor after it has lost its session reports the loss as a suppressed exception. */
    boolean isSessionEnded() {
        return hasState("57P01", RECONNECTED)
                || any(cause -> String.valueOf(cause.getSQLState()).startsWith("08")
                        || Set.of(CONNECTION_KILLED, QUERY_INTERRUPTED).contains(cause.getErrorCode()))
                || (isStale()
                        && Stream.of(thrown.getSuppressed())
                                .anyMatch(other ->
                                        other instanceof Exception lost && new Failure(lost).isSessionEnded()));
    }

    private boolean hasState(String... states) {
        return any(cause -> List.of(states).contains(String.valueOf(cause.getSQLState())));
    }

    private boolean has(Class<?> type) {
        return causes().anyMatch(type::isInstance);
    }

    private boolean any(Predicate<SQLException> test) {
        return causes().anyMatch(cause -> cause instanceof SQLException ofDatabase && test.test(ofDatabase));
    }

    private Stream<Throwable> causes() {
        return Stream.<Throwable>iterate(thrown, Objects::nonNull, Throwable::getCause);
    }

    @Override
    public String toString() {
        return causes().map(Throwable::toString).collect(Collectors.joining(", because of "));
    }
}
