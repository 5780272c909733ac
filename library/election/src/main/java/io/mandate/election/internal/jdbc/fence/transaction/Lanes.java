package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.tables.TableCreation;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * Fences transactions of one term that are open at the same time, such as a cursor's transaction and the transactions
 * that write the cursor's rows. A fence's row stays locked until its transaction ends, so each of them needs a row of
 * its own: a <em>lane</em>. Lane 0 is the resource's usual row, and lane 1 of {@code job/bill} is
 * {@code lane-1/job/bill}. Thread-safe.
 *
 * <p>A term that takes a lane over, or creates it, first commits that change. It then reads the other lanes, and passes
 * the fence of each lane that it does not own. So a successor shuts its predecessor out of all lanes, and ends the
 * transactions in them. If the predecessor creates a lane at the same time, at least one of the two reads the other's
 * row, and the predecessor is refused in both cases.
 *
 * <p>These rules depend only on the rows, and not on the state of this process. So they hold in every database or
 * schema that a connection leads to.
 */
public final class Lanes {
    /** The number of lanes. Further concurrent transactions take turns in the last lane. */
    public static final int COUNT = 16;

    /** The beginning of an exactly-once job's resource. */
    public static final String OF_JOBS = "job/";

    static final String PREFIX = "lane-";

    private static final long NO_TOKEN = -1;

    /** Restores the settings that the application has made at the beginning of a transaction. */
    public interface Settings {
        void restore() throws SQLException;

        static void restoreAll(List<Settings> all) throws SQLException {
            for (Settings each : all) {
                each.restore();
            }
        }
    }

    /** What follows the take-over of a lane. */
    @FunctionalInterface
    public interface TakeOver {
        /** Gets a transaction that has done nothing but apply the settings, and leaves such a transaction. */
        void follow(Term term, Connection connection, List<Settings> settings) throws SQLException;
    }

    private final GuardedResource resource;
    private final TakeOver takeOver;
    private final boolean createsTables;
    private final List<String> names;
    private final List<Fencing> fences;

    /**
     * The token of a term that may have committed the take-over of a lane without then passing the fences of the other
     * lanes.
     */
    private volatile long unfinishedToken = NO_TOKEN;

    public Lanes(GuardedResource resource, boolean createsTables, TakeOver takeOver) {
        this.takeOver = takeOver;
        this.resource = resource;
        this.createsTables = createsTables;
        this.names = IntStream.range(0, COUNT).mapToObj(this::nameOf).toList();
        this.fences = names.stream()
                .map(name -> name.equals(resource.name())
                        ? resource.fence
                        : new Fencing(resource.dataSource, resource.options.withResource(name), resource.schema))
                .toList();
    }

    private String nameOf(int lane) {
        String prefix = lane == 0 ? "" : PREFIX + lane + "/";
        return (prefix + resource.name()).length() <= Guard.NAME_CHARS_MAX
                ? prefix + resource.name()
                : prefix + HexFormat.of().formatHex(Eviction.hash(resource.name()));
    }

    /** Returns the lanes of the same resource in another data source. */
    public Lanes on(DataSource other) {
        return new Lanes(new GuardedResource(other, resource.options), createsTables, takeOver);
    }

    /**
     * Returns true if an operation is known to have committed, and writes nothing. The connection's transaction must
     * have done nothing but apply its {@link Settings}, because this method may commit it and begin a new one.
     */
    public boolean isKnownAsDone(String operationId, Term term, Connection connection, List<Settings> settings)
            throws SQLException {
        term.requireValid(Duration.ZERO);
        FenceTable fence = FenceTable.of(connection, resource.schema, resource.options);
        return unfinishedToken != term.token()
                && new OperationLookup(fence, resource.schema, settings).isDone(term, operationId);
    }

    /**
     * Fences a transaction that has done nothing but apply its {@link Settings}. If the term takes the lane over, this
     * method commits that transaction and begins a new one.
     */
    public GuardedTransaction enterFirst(int lane, Term term, Connection connection, List<Settings> settings)
            throws SQLException {
        GuardedTransaction transaction = new GuardedTransaction(resource, fences.get(lane), term);
        try {
            transaction.enter(connection);
        } catch (SQLException failure) {
            if (!createsTables || !SqlFailures.isMissingTable(failure)) {
                throw failure;
            }
            createTables(connection, settings);
            transaction.enter(connection);
        }
        if (transaction.takesOver() || unfinishedToken == term.token()) {
            transaction.confirm();
            finishTakeOver(term, connection, settings);
            transaction.enter(connection);
        }
        return transaction;
    }

    private void finishTakeOver(Term term, Connection connection, List<Settings> settings) throws SQLException {
        try {
            connection.commit();
            Settings.restoreAll(settings);
            passForeignLanes(term, connection, rowsBeforeTransaction(connection));
            connection.commit();
            Settings.restoreAll(settings);
            takeOver.follow(term, connection, settings);
        } catch (SQLException | RuntimeException failure) {
            unfinishedToken = term.token();
            throw failure;
        }
    }

    /**
     * Fences a transaction that has already done some work, and so cannot be committed here. Where possible, call
     * {@link #takeOver} before that transaction begins.
     */
    public GuardedTransaction enterLate(int lane, Term term, Connection connection) throws SQLException {
        GuardedTransaction transaction = new GuardedTransaction(resource, fences.get(lane), term);
        transaction.enter(connection);
        if (transaction.takesOver()) {
            unfinishedToken = term.token();
            passForeignLanes(term, connection, committedRows(connection));
        }
        return transaction;
    }

    /** Takes a lane over for the term, on a separate connection. */
    public void takeOver(int lane, Term term) throws SQLException {
        try (Transaction transaction = Transaction.begin(resource.dataSource, null)) {
            Connection connection = transaction.connection();
            // Write only if the term does not own the lane yet, because a write makes every transaction with an older
            // snapshot fail.
            if (!has(lane, term, connection)) {
                connection.rollback();
                enterFirst(lane, term, connection, List.of()).confirm();
                transaction.commit();
            }
        }
    }

    private boolean has(int lane, Term term, Connection connection) throws SQLException {
        try {
            return rowsBeforeTransaction(connection).stream()
                    .anyMatch(row -> row.getKey() == lane && row.getValue().isOf(term));
        } catch (SQLException failure) {
            if (SqlFailures.isMissingTable(failure)) {
                return false;
            }
            throw failure;
        }
    }

    private void passForeignLanes(Term term, Connection connection, List<Map.Entry<Integer, FenceRow>> rows)
            throws SQLException {
        for (Map.Entry<Integer, FenceRow> row : rows) {
            if (!row.getValue().isOf(term)) {
                fences.get(row.getKey()).advance(connection, term);
            }
        }
    }

    /**
     * Reads the lanes' rows. On MySQL it uses auto-commit, because at SERIALIZABLE any other read waits for rows that
     * other transactions have locked.
     */
    private List<Map.Entry<Integer, FenceRow>> rowsBeforeTransaction(Connection connection) throws SQLException {
        if (Dialect.of(connection) != Dialect.MYSQL) {
            return committedRows(connection);
        }
        try (AutoCommit alone = AutoCommit.on(connection)) {
            return committedRows(alone.connection());
        }
    }

    /** Returns the rows in the order of their lanes, so that two terms lock them in the same order. */
    private List<Map.Entry<Integer, FenceRow>> committedRows(Connection connection) throws SQLException {
        FenceTable table = FenceTable.of(connection, resource.schema, resource.options);
        String column = table.dialect().resource();
        // A proxy must not send the query to a replica, which may lack the newest row.
        Sql query = Sql.of("/*NO LOAD BALANCE*/ SELECT " + FenceRow.COLUMNS + ", " + column + " FROM " + table.name())
                .plus(" WHERE " + column + " IN (" + String.join(", ", Collections.nCopies(COUNT, "?")) + ")")
                .plus("", names.toArray());
        return query
                .rows(connection, table.timeout(), row -> Map.entry(names.indexOf(row.getString(4)), FenceRow.of(row)))
                .stream()
                .filter(row -> row.getKey() >= 0)
                .sorted(Map.Entry.comparingByKey())
                .toList();
    }

    /**
     * Creates the guard's tables on the given connection, because another connection may lead to another tenant's
     * database or schema.
     */
    private void createTables(Connection connection, List<Settings> settings) throws SQLException {
        Connection kept = Proxies.of(Connection.class, (method, arguments) -> {
            String name = method.getName();
            if (name.equals("close") || (name.equals("setAutoCommit") && !settings.isEmpty())) {
                return null;
            }
            Object result = Proxies.forward(connection, method, arguments);
            if (name.equals("commit") || (name.equals("rollback") && arguments.length == 0)) {
                Settings.restoreAll(settings);
            }
            return result;
        });
        kept.rollback();
        new TableCreation(Proxies.of(DataSource.class, (method, arguments) -> kept), resource.schema).run();
    }
}
