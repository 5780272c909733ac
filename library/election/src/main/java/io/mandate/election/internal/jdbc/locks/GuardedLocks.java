package io.mandate.election.internal.jdbc.locks;

import io.mandate.election.Term;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.tables.TableCreation;
import io.mandate.election.internal.jdbc.pools.SpareConnections;
import io.mandate.election.internal.jdbc.sessions.FenceTables;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.internal.run.RunContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import javax.sql.DataSource;

/** The locks whose fences an application passes by itself, and the databases that have those fences. Thread-safe. */
public final class GuardedLocks {
    private static final int PLACES_MAX = 1_024;

    /** The fence row that one open transaction of a term has. */
    record Lane(String database, int index) {}

    /** The lanes that each term uses now. Each set is its own lock. */
    private final Map<Term, Set<Lane>> terms = Collections.synchronizedMap(new WeakHashMap<>());

    /** The databases and schemas in which the tables could not be created. */
    private final Recent<String, Boolean> hopeless = new Recent<>(PLACES_MAX);

    private final Function<DataSource, JdbcGuardOptions> settings;
    private final boolean createsTables;

    public GuardedLocks(Function<DataSource, JdbcGuardOptions> settings, boolean createsTables) {
        this.settings = settings;
        this.createsTables = createsTables;
    }

    public void add(Term term) {
        terms.computeIfAbsent(term, first -> new HashSet<>());
    }

    JdbcGuardOptions settingsOf(DataSource source) {
        return settings.apply(source);
    }

    List<Term> ofThread() {
        RunContext context = RunContext.current();
        return context.terms().nested().isEmpty() || context.isUnguarded()
                ? List.of()
                : context.terms().nested().stream().filter(terms::containsKey).toList();
    }

    /** Databases count by their name, because two addresses can lead to one, where a thread would wait for itself. */
    Lane takeLane(Term term, Connection connection) throws SQLException {
        String database = String.valueOf(connection.getCatalog());
        Set<Lane> taken = Objects.requireNonNull(terms.get(term));
        synchronized (taken) {
            int index = 0;
            while (!taken.add(new Lane(database, index))) {
                index++;
            }
            return new Lane(database, index);
        }
    }

    void release(Term term, Lane lane) {
        Set<Lane> taken = Objects.requireNonNull(terms.get(term));
        synchronized (taken) {
            taken.remove(lane);
        }
    }

    /**
     * Throws what a write of the fence would throw, if the transaction takes no writes or cannot use the table. It asks
     * only PostgreSQL, where that failure would abort the transaction.
     */
    void requireReach(Connection connection, DataSource source) throws SQLException {
        if (Dialect.of(connection) != Dialect.POSTGRESQL) {
            return;
        }
        String table = new GuardSchema(settingsOf(source).schema()).table(connection, FenceTable.NAME);
        String state = Sql.of("""
                        /*NO LOAD BALANCE*/ SELECT CASE
                        WHEN current_setting('transaction_read_only') = 'on' THEN '25006'
                        WHEN id IS NULL THEN '42P01'
                        WHEN has_table_privilege(id, 'SELECT') AND has_table_privilege(id, 'INSERT')
                            AND has_table_privilege(id, 'UPDATE') THEN ''
                        ELSE '42501' END FROM (SELECT to_regclass(?)::oid AS id) fence""", table)
                .rows(connection, Sql.UNTIMED, row -> row.getString(1))
                .getFirst();
        if (!state.isEmpty()) {
            throw new SQLException("the table is missing, or this session may not write it", state);
        }
    }

    /**
     * Tries to create the tables in a connection's schema, and returns whether it has. It logs in beside the pool, all
     * of whose connections may wait for these tables.
     */
    boolean createTables(Connection connection, DataSource source) throws SQLException {
        if (!createsTables) {
            return false;
        }
        String home = Dialect.of(connection) == Dialect.MYSQL ? connection.getCatalog() : connection.getSchema();
        String place = System.identityHashCode(source) + MySqlSession.url(connection) + " " + home;
        if (hopeless.get(place) != null) {
            return false;
        }
        SqlName named = settingsOf(source).schema();
        SqlName schema = named != null || home == null ? named : new SqlName(home, true);
        try (Connection spare = SpareConnections.ifBeside(
                SpareConnections.beside(source, () -> SpareConnections.roleOf(connection)), connection, source)) {
            new TableCreation(spare == null ? source : lending(spare, source), new GuardSchema(schema)).run();
            return true;
        } catch (SQLException failure) {
            if (!FenceTables.areOutOfReach(connection, failure)) {
                throw failure;
            }
            hopeless.put(place, true);
            return false;
        }
    }

    /** Returns a data source that lends one connection again and again. */
    private static DataSource lending(Connection only, DataSource like) {
        Connection kept = Proxies.of(
                Connection.class,
                (method, arguments) ->
                        method.getName().equals("close") ? null : Proxies.forward(only, method, arguments));
        return Proxies.of(
                DataSource.class,
                (method, arguments) ->
                        method.getName().equals("getConnection") ? kept : Proxies.forward(like, method, arguments));
    }
}
