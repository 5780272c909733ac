package io.mandate.election.internal.jdbc.runs;

import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.FENCE;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.FENCE_IF_WRITABLE;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.REFUSE;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.REFUSE_END;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.REFUSE_LOCK;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.REFUSE_UNLESS_IDS;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.SEND;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.SEND_BEGIN;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.SEND_CONFIRMED;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.SEND_FENCED;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.SEND_FREE;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.SEND_SETTING;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.TRY;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.WATCH;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.WATCH_IF_ASKABLE;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Action.WRAP;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Kind.BEGIN;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Kind.ENDING;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Kind.LOCK;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Kind.SAVEPOINT;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Kind.SETTING;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Kind.SWITCH;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Kind.TRUSTED;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Kind.WRITE;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Phase.AUTO_COMMIT;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Phase.FENCED;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Phase.FIRST;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Phase.HINTED;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Phase.OPEN;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Phase.UNIT;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Rule.FENCE_FIRST;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Rule.FREE;
import static io.mandate.election.internal.jdbc.runs.StatementRules.Rule.READS_ONLY;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Decides what a statement on a connection of an exactly-once job's run may do. The first row of {@link #TABLE} that
 * fits the transaction's {@link Phase}, the thread's {@link Rule} and the statement's {@link Kind} gives the
 * {@link Action}. Pure.
 *
 * <p>While the transaction of the slot or of a piece is open, the run's other transactions may only read. At all other
 * times they must pass the fence before they write. A statement's text only determines when the server is asked whether
 * the transaction has written. Where the server cannot be asked, the text alone decides.
 */
final class StatementRules {
    /** The state of the transaction in which the statement would run. */
    enum Phase {
        /** There is none, because the connection has auto-commit on. */
        AUTO_COMMIT,
        /** It is in the job's database, has done nothing yet, and may write later. */
        FIRST,
        /** It is in the job's database, has no fence, and may write later. */
        OPEN,
        /**
         * It has no fence, and needs none before a write: it is in another database, is read-only, or is for one
         * statement.
         */
        READING,
        /** It has the read-only hint on PostgreSQL, which would refuse the fence in it. */
        HINTED,
        /** It has passed the fence. */
        FENCED,
        /** It has passed the fence, and belongs to the slot or a piece. */
        UNIT;

        boolean hasFence() {
            return this == FENCED || this == UNIT;
        }
    }

    /**
     * What a transaction other than the slot's or piece's own may do: write without a guard, write after it has passed
     * the fence, or only read.
     */
    enum Rule {
        FREE,
        FENCE_FIRST,
        READS_ONLY
    }

    /** What the statement's text says. */
    enum Kind {
        /** A setting that calls no function, and has no parameter. */
        SETTING,
        /** BEGIN or START TRANSACTION, with auto-commit on. */
        BEGIN,
        /** A query with auto-commit on, after which the server need not or cannot be asked whether it has written. */
        TRUSTED,
        QUERY,
        SAVEPOINT,
        /** A setting that can commit, such as MySQL's {@code SET autocommit = 1}. */
        SWITCH,
        /** Anything else that leaves the transaction open. */
        WRITE,
        /** Anything else that ends the transaction, such as COMMIT, or DDL on MySQL. */
        ENDING,
        /** MySQL's LOCK TABLES. */
        LOCK
    }

    /** What is done with the statement. */
    enum Action {
        /** Send it as it is. */
        SEND,
        /** Send it, and send it again if the guard restarts the transaction. */
        SEND_SETTING,
        /** Turn auto-commit off until SQL ends the transaction, and send it as a setting. */
        SEND_BEGIN,
        /** Send it without a guard, after the transaction's earlier writes were fenced or refused. */
        SEND_FREE,
        /** Send it, and fail if it commits. */
        SEND_FENCED,
        /** Confirm the fence, warn, and send it although it commits by itself. */
        SEND_CONFIRMED,
        /** Begin a transaction for it alone, so that it can be fenced or rolled back, and decide again. */
        WRAP,
        /** Send it, and ask the server before the commit whether the transaction has written. */
        WATCH,
        /** As {@link #WATCH} if the server can be asked, and otherwise as {@link #FENCE}. */
        WATCH_IF_ASKABLE,
        /** Send it if a rollback can undo it, and refuse it if it has written. */
        TRY,
        /** Pass the fence, and decide again. */
        FENCE,
        /** As {@link #FENCE} if the server takes writes, and otherwise as {@link #WATCH}. */
        FENCE_IF_WRITABLE,
        /** Refuse it, because it would commit apart from the slot or piece. */
        REFUSE,
        /** As {@link #REFUSE}, and roll back. An id generator's statement is sent instead. */
        REFUSE_UNLESS_IDS,
        /** Refuse it, because it would end the transaction of the slot or piece. */
        REFUSE_END,
        /** Refuse it, because the guard could not reach its tables afterwards. */
        REFUSE_LOCK
    }

    record Row(Set<Phase> phases, Set<Rule> rules, Set<Kind> kinds, Action action) {
        boolean fits(Phase phase, Rule rule, Kind kind) {
            return phases.contains(phase) && rules.contains(rule) && kinds.contains(kind);
        }
    }

    private static final Set<Phase> ANY_PHASE = EnumSet.allOf(Phase.class);
    private static final Set<Rule> ANY_RULE = EnumSet.allOf(Rule.class);
    private static final Set<Kind> ANY_KIND = EnumSet.allOf(Kind.class);

    static final List<Row> TABLE = List.of(
            // With the fence. A transaction that has passed it between pieces may only read within a piece.
            new Row(Set.of(FENCED), Set.of(READS_ONLY), Set.of(WRITE, ENDING, LOCK), REFUSE),
            new Row(Set.of(FENCED, UNIT), ANY_RULE, Set.of(LOCK), REFUSE_LOCK),
            new Row(Set.of(UNIT), ANY_RULE, Set.of(ENDING, SWITCH), REFUSE_END),
            new Row(Set.of(FENCED), ANY_RULE, Set.of(ENDING, SWITCH), SEND_CONFIRMED),
            new Row(Set.of(FENCED, UNIT), ANY_RULE, ANY_KIND, SEND_FENCED),
            // Without a transaction, or before its first statement.
            new Row(ANY_PHASE, ANY_RULE, Set.of(SETTING), SEND_SETTING),
            new Row(Set.of(AUTO_COMMIT), Set.of(FREE), ANY_KIND, SEND),
            new Row(Set.of(AUTO_COMMIT), ANY_RULE, Set.of(TRUSTED), SEND),
            new Row(Set.of(AUTO_COMMIT), ANY_RULE, Set.of(BEGIN), SEND_BEGIN),
            new Row(Set.of(AUTO_COMMIT), ANY_RULE, ANY_KIND, WRAP),
            // In a transaction without the fence. If the driver has ignored the hint, the probe finds the write.
            new Row(ANY_PHASE, Set.of(FREE), ANY_KIND, SEND_FREE),
            new Row(Set.of(HINTED), Set.of(FENCE_FIRST), Set.of(WRITE), WATCH_IF_ASKABLE),
            new Row(ANY_PHASE, Set.of(FENCE_FIRST), Set.of(WRITE, ENDING, LOCK), FENCE),
            // A transaction that may write must read all writes of earlier terms (invariant E14), and no rollback to a
            // savepoint may undo its fence.
            new Row(Set.of(FIRST), Set.of(FENCE_FIRST), ANY_KIND, FENCE_IF_WRITABLE),
            new Row(Set.of(OPEN), Set.of(FENCE_FIRST), Set.of(SAVEPOINT), FENCE_IF_WRITABLE),
            new Row(ANY_PHASE, Set.of(READS_ONLY), Set.of(WRITE), TRY),
            new Row(ANY_PHASE, Set.of(READS_ONLY), Set.of(ENDING, LOCK), REFUSE_UNLESS_IDS),
            new Row(ANY_PHASE, ANY_RULE, ANY_KIND, WATCH));

    private StatementRules() {}

    static Action actionFor(Phase phase, Rule rule, Kind kind) {
        for (Row row : TABLE) {
            if (row.fits(phase, rule, kind)) {
                return row.action;
            }
        }
        throw new AssertionError("no row for " + List.of(phase, rule, kind));
    }
}
