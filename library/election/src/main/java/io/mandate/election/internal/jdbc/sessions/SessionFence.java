package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermLineage;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.FenceVersion;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.SessionMark;
import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlName;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Fences whole database sessions for one term, so that the guard need not know the sessions' transactions (invariant J7
 * in ARCHITECTURE.md).
 *
 * <p>The fence is the row {@code sessions/ELECTION} in whichever fence table the session finds, so each tenant with its
 * own schema has its own fence. The row is <em>raised</em> while its {@link FenceVersion} is marked, and
 * <em>drained</em> otherwise.
 *
 * <ol>
 *   <li>A session is admitted if the row belongs to the session's term and is drained, both before and after the
 *       session has got a {@link SessionMark} with the row's stamp.
 *   <li>A new term raises the row to its token, and keeps the stamp. No session is admitted from then on, so all
 *       sessions that can still commit have a mark with that stamp. The term waits for them or ends them, and then
 *       records the row as drained, with the next stamp ({@link SessionTakeOver}).
 *   <li>A session loses its mark when it goes back to its pool.
 *   <li>If the row belongs to an earlier term of the same candidate whose work {@linkplain TermLineage lasts}, the new
 *       term inherits it without a drain. That work is then admitted in the heir's name, until any fence of a later
 *       term on another instance has been seen.
 * </ol>
 *
 * <p>So no session of a term is admitted while a session of an earlier term can commit, unless it has inherited that
 * session. A term that freezes in step 2 can later end only sessions with the stamp that it saw, which are stale for
 * good. Thread-safe.
 */
public final class SessionFence {
    /**
     * The settings that all terms share.
     *
     * @param schema the schema of the guard's tables; null for each session's current schema
     * @param timeout how long a successor waits for the sessions of its predecessor
     */
    public record Settings(@Nullable SqlName schema, Duration timeout, boolean endsSessions, boolean createsTables) {
        public Settings {
            JdbcGuardOptions.requireLockTimeout(timeout);
        }
    }

    /** The state in which a job has returned a session. */
    public enum Release {
        CLEAN,
        /** The job has removed the mark, so a successor would have missed the session. */
        MARK_LOST,
        /**
         * The job has changed the session's schema, so the session's next user would be checked against the fence in
         * that other schema.
         */
        SCHEMA_CHANGED
    }

    /** The SQLState with which a term is refused. The guard's SQL functions use the same state. */
    public static final String REFUSED = "MN001";

    public static final String SHARED_SESSIONS = OwnSessions.SHARED_SESSIONS;

    /**
     * How often marking a session is tried. After a take-over of the fence, a further round is needed only if the row
     * changes again before the session is marked.
     */
    private static final int ROUNDS_MAX = 4;

    /** MySQL's error for a table that is not among those of LOCK TABLES. */
    private static final int TABLE_NOT_LOCKED = 1100;

    /** The limit of logins and schemas that are remembered as unable to use the fence. */
    private static final int UNPRIVILEGED_MAX = 1_024;

    private final Term term;
    private final Settings settings;
    private final String resource;
    private final GuardSchema schema;

    /** What was found for the logins and schemas that cannot use the fence, so that each is examined only once. */
    private final Recent<String, Verdict> unprivileged = new Recent<>(UNPRIVILEGED_MAX);

    public SessionFence(Term term, Settings settings) {
        this.term = term;
        this.settings = settings;
        this.resource = SessionTakeOver.resourceOf(term.election());
        this.schema = new GuardSchema(settings.schema());
    }

    /**
     * Checks that the sessions of a database can be fenced, and writes nothing.
     *
     * @throws SQLFeatureNotSupportedException with the reason and the remedies, if they cannot
     */
    public static void check(Connections connections) throws SQLException {
        try (Connection connection = connections.open();
                AutoCommit idle = AutoCommit.on(connection)) {
            if (OwnSessions.require(idle.connection(), connections)) {
                OwnSessions.tryMarks(connection);
            }
        } catch (SQLFeatureNotSupportedException reason) {
            throw unfit(reason);
        }
    }

    /**
     * Returns why a primary lacks the guard's tables for good.
     *
     * @param createsNow whether to create them if the settings allow that; otherwise only a login that cannot is
     *     examined
     */
    public static Optional<SQLException> lackOfTables(Connections connections, Settings settings, boolean createsNow) {
        try (Connection connection = connections.open();
                AutoCommit idle = AutoCommit.on(connection)) {
            if (OwnSessions.isReplica(idle.connection())
                    || !(createsNow || OwnSessions.marksOf(connection).writesButCannotCreate(connection))) {
                return Optional.empty();
            }
            return FenceTables.lack(
                    connection, new GuardSchema(settings.schema()), settings.timeout(), settings.createsTables());
        } catch (SQLException | RuntimeException foundAtFirstUse) {
            return Optional.empty();
        }
    }

    /** Adds the remedies to the reason for which a database's sessions cannot be fenced. */
    public static SQLFeatureNotSupportedException unfit(SQLFeatureNotSupportedException reason) {
        return new SQLFeatureNotSupportedException(
                "a job cannot be session-guarded on this database: " + reason.getMessage() + ". Otherwise use"
                        + " @GuardedJob or JdbcJob, whose fence is within the transaction, or use this database in"
                        + " Unguarded.run",
                reason.getSQLState(),
                reason);
    }

    /** Returns the schema in which a session finds the fence or would create it; null if it has none. */
    public static @Nullable String homeOf(Connection connection) throws SQLException {
        return OwnSessions.marksOf(connection).home(connection);
    }

    /** Whether the driver knows that the session is in a transaction. */
    public static boolean isInTransaction(Connection connection) throws SQLException {
        return Objects.equals(DriverInternals.askForTransaction(DriverInternals.physical(connection)), true);
    }

    /**
     * Admits and marks a session, and leaves its settings and an open transaction as they are. After an exception, the
     * connection must be discarded.
     *
     * @param home the schema with the fence, if the session does not find it by itself and the settings name none
     * @param more opens a second connection, which is needed only for a session in a transaction, and for the first
     *     session behind a proxy
     * @throws io.mandate.election.guard.GuardException as {@link Fence#admit} does
     * @throws SQLFeatureNotSupportedException with the reason, if the database's sessions cannot be fenced
     */
    Verdict pass(Connection connection, @Nullable String home, Connections more, OtherLogins others)
            throws SQLException {
        SessionMarks marks = OwnSessions.marksOf(connection);
        if (!isInTransaction(connection)) {
            try (AutoCommit idle = AutoCommit.on(connection)) {
                return passIdle(marks, idle.connection(), schemaOr(home), more, others);
            } catch (SQLException failure) {
                if (failure.getErrorCode() != TABLE_NOT_LOCKED || Dialect.of(connection) != Dialect.MYSQL) {
                    throw failure;
                }
            }
        } else if (OwnSessions.havePassed(connection)) {
            FenceTable table = table(connection, schema);
            SessionMark mark = marks.markInTransactionIf(table, isAdmitting(table, term));
            if (mark != null) {
                return new Verdict.Marked(mark);
            }
        }
        return passBusy(marks, connection, more, others);
    }

    private GuardSchema schemaOr(@Nullable String home) {
        return home == null || settings.schema() != null ? schema : new GuardSchema(new SqlName(home, true));
    }

    private Verdict passIdle(
            SessionMarks marks, Connection connection, GuardSchema home, Connections more, OtherLogins others)
            throws SQLException {
        if (!OwnSessions.require(connection, more)) {
            return new Verdict.Replica();
        }
        Verdict known = unprivileged.isEmpty() ? null : unprivileged.get(marks.identity(connection) + home.name());
        if (known != null) {
            return known;
        }
        // Tables that a reading login has created would be closed to the login that writes, which creates them instead.
        Creation creation = () -> settings.createsTables()
                && (marks.mayOwnTables(connection) || others.beside(connection).isEmpty());
        try {
            return markOrTakeOver(marks, table(connection, home), home, others, creation);
        } catch (SQLException failure) {
            if (!FenceTables.areOutOfReach(connection, failure)) {
                throw failure;
            } else if (connection.isClosed()) {
                // Druid drops a connection on which MySQL has denied a statement.
                throw FenceTables.withRemedy(failure);
            }
            // What this login is about to read must not change by a write of a replaced leader.
            if (passWith(others, connection, home)) {
                // The tables may be new, and open to this login too.
                Verdict second = tryMark(connection, home, OtherLogins.NONE, false);
                if (second != null) {
                    return second;
                }
            }
            Verdict found = new Verdict.Unprivileged(FenceTables.withRemedy(failure));
            unprivileged.put(marks.identity(connection) + home.name(), found);
            return found;
        }
    }

    /**
     * Takes the fence of a reading session's schema over with the first other login that can. The first that can also
     * passes its own fence, because a reading login often has another default schema than the one whose tables it
     * reads. A login creates tables only in its own schema: elsewhere they could hide others, or be closed to their
     * writer. Returns whether any fence was passed.
     */
    private boolean passWith(OtherLogins others, Connection reader, GuardSchema ofReader) throws SQLException {
        SqlName named = ofReader.name();
        String home = named == null ? homeOf(reader) : named.text();
        // The reader joins the logins that end stale sessions, because its predecessor's may be among them.
        OtherLogins ending = own -> List.of(new OtherLogins.Login(FenceTables.lending(reader)::getConnection, home));
        boolean hasPassed = false;
        SQLException outage = null;
        for (OtherLogins.Login login : others.beside(reader)) {
            try (Connection other = login.connections().open();
                    AutoCommit idle = AutoCommit.on(other)) {
                boolean isOwn = settings.schema() != null || Objects.equals(home, login.home());
                if (!isOwn && !hasPassed) {
                    hasPassed = passes(idle.connection(), login.home(), ending, settings.createsTables());
                }
                if (passes(other, home, ending, isOwn && settings.createsTables())) {
                    return true;
                }
            } catch (SQLException failure) {
                outage = failure;
            }
        }
        if (outage != null && !hasPassed) {
            throw outage;
        }
        return hasPassed;
    }

    private boolean passes(Connection other, @Nullable String home, OtherLogins ending, boolean mayCreate)
            throws SQLException {
        if (tryMark(other, schemaOr(home), ending, mayCreate) instanceof Verdict.Marked passed) {
            OwnSessions.marksOf(other).unmark(other, passed.mark());
            return true;
        }
        return false;
    }

    /** Returns null if the login cannot use the fence. */
    private @Nullable Verdict tryMark(Connection idle, GuardSchema home, OtherLogins others, boolean mayCreate)
            throws SQLException {
        try {
            return markOrTakeOver(OwnSessions.marksOf(idle), table(idle, home), home, others, () -> mayCreate);
        } catch (SQLException failure) {
            if (FenceTables.areOutOfReach(idle, failure)) {
                return null;
            }
            throw failure;
        }
    }

    private Verdict markOrTakeOver(
            SessionMarks marks, FenceTable table, GuardSchema home, OtherLogins others, Creation creation)
            throws SQLException {
        SQLException lack = null;
        Term acting = term;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            lack = null;
            try {
                SessionMark mark = marks.markIf(table, isAdmitting(table, acting));
                if (mark != null
                        && acting != term
                        && TermAccess.stateOf(term).lineage().isReplaced(term)) {
                    // The heir may have taken this database from another instance since the row was read.
                    marks.unmark(table.connection(), mark);
                } else if (mark != null) {
                    TermAccess.stateOf(term).admitted(resource);
                    return new Verdict.Marked(mark);
                }
            } catch (SQLException failure) {
                if (!FenceTables.areOutOfReach(table.connection(), failure)
                        || table.connection().isClosed()) {
                    throw failure;
                }
                lack = failure;
            }
            if (OwnSessions.isReplica(table.connection())) {
                return new Verdict.Replica();
            }
            boolean createsTables = lack != null && creation.isAllowed();
            acting = takeOver(marks, table, home, createsTables, others);
        }
        throw lack == null ? table.changedMeanwhile(null) : lack;
    }

    /**
     * Marks a session that is in an open transaction, or that cannot read the fence because of LOCK TABLES. A second
     * session passes the fence in its place, and its mark is copied to the busy session.
     */
    private Verdict passBusy(SessionMarks marks, Connection busy, Connections more, OtherLogins others)
            throws SQLException {
        GuardSchema home = schemaOr(settings.schema() == null ? marks.home(busy) : null);
        try (Connection other = more.open()) {
            if (DriverInternals.physical(other) == DriverInternals.physical(busy)
                    || !MySqlSession.url(other).equals(MySqlSession.url(busy))) {
                throw new SQLFeatureNotSupportedException("its connection came in an open transaction, and the data"
                        + " source has no second connection to that database; begin the transaction within the job");
            }
            try (AutoCommit idle = AutoCommit.on(other)) {
                Verdict ofOther = passIdle(marks, idle.connection(), home, more, others);
                if (!(ofOther instanceof Verdict.Marked model)) {
                    return ofOther;
                }
                try {
                    SessionMark mark = marks.copy(busy, model.mark());
                    if (!isCurrent(other, mark)) {
                        throw table(other, home).changedMeanwhile(null);
                    }
                    return new Verdict.Marked(mark);
                } finally {
                    marks.unmark(other, model.mark());
                }
            }
        }
    }

    private Term takeOver(
            SessionMarks marks, FenceTable table, GuardSchema home, boolean createsTables, OtherLogins others)
            throws SQLException {
        Connection connection = table.connection();
        boolean wasReadOnly = connection.isReadOnly();
        if (wasReadOnly) {
            connection.setReadOnly(false);
        }
        // Switch to READ COMMITTED. At a higher isolation level, concurrent threads would cause serialization failures
        // for each other, and Pgpool-II closes a connection after such a failure.
        String isolation = marks.replaceIsolation(connection, "read committed");
        Restoration settingsBefore = () -> {
            marks.replaceIsolation(connection, isolation);
            if (wasReadOnly) {
                connection.setReadOnly(true);
            }
        };
        try (settingsBefore) {
            FenceTables.prepare(table, home, term, createsTables);
            Term acting = new SessionTakeOver(marks, term, settings.endsSessions(), others).run(table);
            if (settings.endsSessions()) {
                FormerLeaders.endTransactions(table, acting);
                if (settings.schema() == null) {
                    FormerLeaders.endInOtherSchemas(table, acting, true);
                }
            }
            return acting;
        }
    }

    /** Decides whether missing tables are created. It is asked only if they are missing. */
    private interface Creation {
        boolean isAllowed() throws SQLException;
    }

    private interface Restoration extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    /**
     * Removes the mark of a session that is in no transaction, or in a transaction that continues without the guard.
     */
    public Release unmark(Connection connection, SessionMark mark) throws SQLException {
        SessionMarks marks = OwnSessions.marksOf(connection);
        SessionMarks.Removal removal;
        if (marks.unmarksInTransaction() && !connection.getAutoCommit() && !isInTransaction(connection)) {
            try (AutoCommit idle = AutoCommit.on(connection)) {
                removal = marks.unmark(idle.connection(), mark);
            }
        } else {
            removal = marks.unmark(connection, mark);
        }
        if (!removal.wasMarked()) {
            return Release.MARK_LOST;
        }
        return settings.schema() != null || removal.schema().equals(mark.schema())
                ? Release.CLEAN
                : Release.SCHEMA_CHANGED;
    }

    /**
     * Removes the mark of a session that is already back in its pool. Another thread may be using the session, so this
     * method does not change auto-commit or any other setting.
     */
    public void unmarkInPool(Connection physical, SessionMark mark) throws SQLException {
        OwnSessions.marksOf(physical).unmark(physical, mark);
    }

    /**
     * Whether the fence row still has the token and version with which the mark was set. If so, no successor has begun
     * to look for sessions with that mark.
     */
    public boolean isCurrent(Connection connection, SessionMark mark) throws SQLException {
        try (AutoCommit idle = AutoCommit.on(connection)) {
            FenceRow row = table(idle.connection(), mark.table()).read(" FOR UPDATE");
            return row != null
                    && row.version() == mark.version()
                    && row.token()
                            == TermAccess.stateOf(term)
                                    .lineage()
                                    .actingAt(row.token(), row.fence().writer(), term)
                                    .token();
        }
    }

    /** Reads the fence that has admitted a mark, and tells the term's lineage if another instance has taken it. */
    void noteSuccessor(Connection connection, SessionMark mark) throws SQLException {
        try (AutoCommit idle = AutoCommit.on(connection)) {
            FenceRow row = table(idle.connection(), mark.table()).read(" FOR UPDATE");
            if (row != null) {
                var _ = TermAccess.stateOf(term)
                        .lineage()
                        .actingAt(row.token(), row.fence().writer(), term);
            }
        }
    }

    /**
     * Advances the fence row to its next stamp, so that a successor neither waits for nor ends any session whose mark
     * has the old stamp.
     */
    public void retire(Connection connection, SessionMark mark) throws SQLException {
        long next = FenceVersion.of(mark.version()).following().bits();
        try (AutoCommit idle = AutoCommit.on(connection)) {
            Sql.of("UPDATE " + mark.table() + " SET version = ? WHERE resource = ?", next, resource)
                    .plus(" AND token = ? AND version = ?", term.token(), mark.version())
                    .write(idle.connection(), settings.timeout());
        }
    }

    /** An SQL condition: the row belongs to the term, and is drained. */
    private static Sql isAdmitting(FenceTable table, Term term) {
        return Sql.of("token = ? AND ", term.token())
                .plus(new FenceVersion(Fence.of(term).writer(), false, 1, 0).hasSameWriter(table.dialect(), false));
    }

    private FenceTable table(Connection connection, GuardSchema home) throws SQLException {
        return table(connection, home.table(connection, FenceTable.NAME));
    }

    private FenceTable table(Connection connection, String name) throws SQLException {
        return new FenceTable(connection, Dialect.of(connection), name, resource, settings.timeout());
    }
}
