package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.spi.retry.LogText;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a successor ends the transactions of its predecessors, which would hold the fence's row for as long as they are
 * frozen. A guarded transaction carries a tag with its term, which ends with the transaction. Only sessions with the
 * tag of a predecessor are ended. Safety does not depend on any of this: the row decides.
 *
 * <p>This class is for databases that offer no way, and lets the successor wait. Thread-safe.
 */
sealed class Eviction permits PostgresEviction, MySqlEviction {
    /** A predecessor that is merely late has so long to commit. */
    static final Duration GRACE = Duration.ofMillis(50);

    /** The pause between two looks at a predecessor. */
    static final Duration POLL = Duration.ofMillis(5);

    private static final Logger LOG = LoggerFactory.getLogger(Eviction.class);

    /** The statements that lock the fence's row. */
    interface Locking<T> {
        T run() throws SQLException;
    }

    final String table;
    final String resource;
    final Duration timeout;

    private final AtomicBoolean warned = new AtomicBoolean();

    Eviction(String table, JdbcGuardOptions options) {
        this.table = table;
        this.resource = options.resource();
        this.timeout = options.lockTimeout();
    }

    /** Returns the way that this database offers, unless the options decline it. */
    static Eviction of(Connection connection, String table, JdbcGuardOptions options, DataSource dataSource)
            throws SQLException {
        Dialect dialect = options.endsStaleTransactions() ? Dialect.of(connection) : Dialect.OTHER;
        if (dialect == Dialect.POSTGRESQL && PostgresEviction.isOffered(connection, options.lockTimeout())) {
            return new PostgresEviction(table, options);
        }
        return dialect == Dialect.MYSQL ? new MySqlEviction(table, options, dataSource) : new Eviction(table, options);
    }

    final boolean endsTransactions() {
        return getClass() != Eviction.class;
    }

    /** Called on a connection of the guard's own, before the first statement of its transaction. */
    void beforeTransaction(Connection connection, Term term) {}

    /** Runs the statements that lock the row. They call the methods below. */
    <T> T lock(Connection connection, Term term, Locking<T> locking) throws SQLException {
        return locking.run();
    }

    /** Tags the transaction, and sets the row's version if a condition holds. Returns false if it may not have. */
    boolean renew(Connection connection, Term term, Sql version, Sql condition) throws SQLException {
        Sql update = Sql.of("UPDATE " + table + " SET version = ")
                .plus(version)
                .plus(FenceTable.whereResource(connection) + " AND ", resource)
                .plus(condition);
        return update.write(connection, timeout) > 0;
    }

    /** Called before the row is read and judged. */
    void beforeRead(Connection connection, Term term) throws SQLException {}

    /** Called when the row admits the term or is missing, before it is written. */
    void beforeTake(Connection connection, Term term) throws SQLException {}

    /** Whether {@link Fence#admit} would let a term replace this fence. It has no effect on the term. */
    static boolean precedes(Fence fence, Term term) {
        TermOrigin origin = TermAccess.stateOf(term).origin();
        return fence.token() < term.token()
                && !origin.isForeignTo(fence.writer(), fence.token())
                && (fence.election().equals(term.election()) || origin.inherits(fence.election(), fence.token()));
    }

    /** Returns the id of the counter that issued a term's token. */
    static long counterOf(Term term) {
        return TermOrigin.counterOf(Fence.of(term).writer());
    }

    /** Returns the SHA-256 of a name. */
    static byte[] hash(String name) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException everyJvmHasIt) {
            throw new AssertionError(everyJvmHasIt);
        }
    }

    final void logEnded(Term term, long staleToken, long session) {
        LOG.info(
                "stale-transaction-ended resource=\"{}\" token={} stale-token={} session={}",
                LogText.escaped(resource),
                term.token(),
                staleToken,
                session);
    }

    /** The write does not depend on a look, and reports a failing database itself. */
    final void logFailedLook(SQLException failure) {
        LOG.debug(
                "stale-transaction-look-failed resource=\"{}\" cause=\"{}\"",
                LogText.escaped(resource),
                LogText.escaped(SqlFailures.summary(failure)));
    }

    /** Says once why the successor has to wait. */
    final void warnOnce(String cause, String remedy) {
        if (warned.compareAndSet(false, true)) {
            LOG.warn(
                    "stale-transaction-not-ended resource=\"{}\" cause=\"{}\" remedy=\"{}\"",
                    LogText.escaped(resource),
                    LogText.escaped(cause),
                    remedy);
        }
    }
}
