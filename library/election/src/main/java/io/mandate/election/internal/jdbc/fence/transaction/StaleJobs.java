package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.mysql.MySqlEviction;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresEviction;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Predicate;

/**
 * Ends the transactions that former leaders of an election have open in any of its jobs that count exactly once
 * (invariant E13). Such a transaction may lock rows that other jobs need, long before its own job is repeated.
 * Partitions and spread jobs have elections of their own, so their transactions stay.
 *
 * <p>The jobs' fences keep their tokens. A job may have moved to another election, which inherits the fence only while
 * its token is older than the move.
 */
public final class StaleJobs {
    /**
     * Selects the names that begin with "job" or "lane" by ranges, because LIKE uses no index under most collations.
     */
    private static final String OF_JOBS =
            "(resource >= 'job' AND resource < 'joc' OR resource >= 'lane' AND resource < 'lanf')";

    private StaleJobs() {}

    /** Ends them in one fence table, of which any row is given, on a connection with auto-commit. */
    public static void end(FenceTable table, Term term, Predicate<FenceRow> isConcerned) throws SQLException {
        if (table.dialect() != Dialect.POSTGRESQL && table.dialect() != Dialect.MYSQL) {
            return;
        }
        List<String> resources = Sql.of(
                        "/*NO LOAD BALANCE*/ SELECT " + FenceRow.COLUMNS + ", resource FROM " + table.name())
                .plus(" WHERE election = ? AND " + OF_JOBS, term.election())
                .rows(
                        table.connection(),
                        table.timeout(),
                        row -> isConcerned.test(FenceRow.of(row)) ? row.getString(4) : "")
                .stream()
                .filter(name -> name.startsWith(Lanes.OF_JOBS) || name.startsWith(Lanes.PREFIX))
                .toList();
        if (resources.isEmpty()) {
            return;
        }
        if (table.dialect() == Dialect.POSTGRESQL) {
            PostgresEviction.endPredecessors(table, resources, term);
        } else {
            MySqlEviction.endPredecessors(table, resources, term);
        }
    }
}
