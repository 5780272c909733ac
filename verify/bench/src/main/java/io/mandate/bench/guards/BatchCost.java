package io.mandate.bench.guards;

import io.mandate.bench.page.Findings;
import io.mandate.election.DistributedLock;
import io.mandate.election.LockHandle;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.verify.report.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** The time of a transaction that fences many resources, and of one that fences ten times as many, in turns. */
final class BatchCost {
    private static final int FENCES = 100;
    private static final List<String> TERMS = List.of("new term", "same term");

    private BatchCost() {}

    /** Each round gives one sample of each size, after one round that creates the fences. */
    static Table measure(String url, DistributedLock lock, int rounds) throws SQLException, InterruptedException {
        Findings findings = new Findings();
        try (GuardedDatabase database = new GuardedDatabase(url, "batch")) {
            List<JdbcGuard> guards = IntStream.range(0, 10 * FENCES)
                    .mapToObj(order -> database.guard("order-" + order))
                    .toList();
            List<Integer> sizes = new ArrayList<>(List.of(10 * FENCES, FENCES));
            for (int round = -1; round < rounds; round++) {
                for (int size : sizes) {
                    try (LockHandle held = lock.acquire()) {
                        double first = millis(database, guards.subList(0, size), held.term());
                        // A term's second write may still look for a predecessor.
                        millis(database, guards.subList(0, size), held.term());
                        double later = millis(database, guards.subList(0, size), held.term());
                        if (round >= 0) {
                            findings.add(TERMS.get(0), size + " fences", first);
                            findings.add(TERMS.get(1), size + " fences", later);
                        }
                    }
                    database.analyze();
                }
                Collections.reverse(sizes);
            }
        }
        Table table = new Table("one transaction", FENCES + " fences", 10 * FENCES + " fences", "10x/1x");
        for (String term : TERMS) {
            double few = findings.series(term, FENCES + " fences").median();
            double many = findings.series(term, 10 * FENCES + " fences").median();
            table.row(term, Figures.millis(few), Figures.millis(many), Figures.ratio(many, few));
        }
        return table;
    }

    private static double millis(GuardedDatabase database, List<JdbcGuard> guards, Term term) throws SQLException {
        try (Connection connection = database.connection()) {
            connection.setAutoCommit(false);
            long startNanos = System.nanoTime();
            for (JdbcGuard guard : guards) {
                guard.fence(term, connection);
            }
            connection.commit();
            return (System.nanoTime() - startNanos) / 1e6;
        }
    }
}
