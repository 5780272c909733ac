package io.mandate.bench.guards;

import io.mandate.bench.page.Findings;
import io.mandate.election.DistributedLock;
import io.mandate.election.LockHandle;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The time of a guarded write beside ten times as much of other data. Each load has a database of its own on one
 * server, and they write blocks in the order A B B A, so that all meet the same noise.
 */
final class GrowthCost {
    /** Ten times as many, and those that the run adds, stay below the default retention. */
    private static final int OPERATIONS = 8_000;

    private static final int RESOURCES = 20_000;

    /** Ten times as many fit into the lock table of the fixture's server. */
    private static final int LOCKS = 1_000;

    /** PostgreSQL's driver prepares a statement at its fifth use, and the server may fix its plan after five more. */
    private static final int WRITES_TO_FIX_PLANS = 15;

    private static final int BLOCK_WRITES_MAX = 10;

    /** Ends a block of slow writes early, so that a guard that scans its table does not prolong the run. */
    private static final Duration BLOCK_TIME_MAX = Duration.ofMillis(20);

    private enum Write {
        UPDATE("update", false, false),
        ONCE("once", true, false),
        FIRST_UPDATE("first update", false, true),
        FIRST_ONCE("first once", true, true);

        final String title;
        final boolean isOnce;

        /** Whether each write has a new term and a new guard, as under a keyed lock. */
        final boolean isFirst;

        Write(String title, boolean isOnce, boolean isFirst) {
            this.title = title;
            this.isOnce = isOnce;
            this.isFirst = isFirst;
        }
    }

    /** When the statements were planned. */
    private enum Plans {
        FRESH(""),
        OF_NEW_TABLES(", planned when new"),
        OF_VACUUMED_TABLES(", planned when vacuumed");

        final String title;

        Plans(String title) {
            this.title = title;
        }
    }

    private record Load(int operations, int resources, int locks, Plans plans) {}

    private record Comparison(String name, Load small, Load large) {}

    private record Side(Load load, GuardedDatabase database) {}

    private final Findings findings = new Findings();
    private final String url;
    private final DistributedLock lock;
    private final boolean isPostgres;

    GrowthCost(String url, DistributedLock lock) {
        this.url = url;
        this.lock = lock;
        this.isPostgres = url.startsWith("jdbc:postgresql:");
    }

    private List<Comparison> comparisons() {
        List<Comparison> all = new ArrayList<>();
        for (Plans old : isPostgres ? List.of(Plans.values()) : List.of(Plans.FRESH)) {
            String plans = old.title;
            Load base = new Load(OPERATIONS, RESOURCES, 0, old);
            all.add(new Comparison("operations" + plans, base, new Load(10 * OPERATIONS, RESOURCES, 0, old)));
            all.add(new Comparison("resources" + plans, base, new Load(OPERATIONS, 10 * RESOURCES, 0, old)));
        }
        if (isPostgres) {
            all.add(new Comparison(
                    "foreign locks", new Load(1, 1, LOCKS, Plans.FRESH), new Load(1, 1, 10 * LOCKS, Plans.FRESH)));
        }
        return all;
    }

    /** Each round gives one sample of each write under each load, after a quarter as many rounds of warm-up. */
    Table measure(int rounds) throws SQLException, InterruptedException {
        List<Side> sides = new ArrayList<>();
        try (GuardedDatabase foreign = new GuardedDatabase(url, "foreign_locks")) {
            for (Load load : comparisons().stream()
                    .flatMap(both -> Stream.of(both.small, both.large))
                    .distinct()
                    .toList()) {
                sides.add(new Side(load, new GuardedDatabase(url, "growth_" + sides.size())));
                prepare(sides.get(sides.size() - 1));
            }
            for (int round = -rounds / 4; round < rounds; round++) {
                for (Side side : sides) {
                    holdLocks(foreign, side.load.locks);
                    for (Write write : Write.values()) {
                        double millis = millisOfOne(side.database, write);
                        if (round >= 0) {
                            findings.add(side.load.toString(), write.title, millis);
                        }
                    }
                }
                Collections.reverse(sides);
            }
        } finally {
            sides.forEach(side -> side.database.close());
        }
        return table();
    }

    private void prepare(Side side) throws SQLException, InterruptedException {
        if (side.load.plans == Plans.OF_VACUUMED_TABLES) {
            side.database.analyze();
        }
        for (Write write : Write.values()) {
            for (int writes = 0; writes < WRITES_TO_FIX_PLANS; ) {
                writes += block(side.database, write).size();
            }
        }
        side.database.fill(side.load.operations, side.load.resources);
        if (side.load.plans == Plans.FRESH) {
            side.database.analyze();
        }
    }

    /** The locks are those of another database, since {@code pg_locks} shows those of the whole server. */
    private void holdLocks(GuardedDatabase foreign, int count) throws SQLException {
        if (isPostgres) {
            foreign.execute("SELECT pg_advisory_unlock_all()");
            foreign.execute("SELECT count(pg_advisory_lock(id)) FROM generate_series(1, " + count + ") AS id");
        }
    }

    private double millisOfOne(GuardedDatabase database, Write write) throws InterruptedException {
        return new Series(block(database, write)).median();
    }

    /** Returns the milliseconds of each write. Taking the lock does not count. */
    private List<Double> block(GuardedDatabase database, Write write) throws InterruptedException {
        List<Double> millis = new ArrayList<>();
        while (!isComplete(millis)) {
            try (LockHandle held = lock.acquire()) {
                JdbcGuard guard = database.guard(GuardedDatabase.RESOURCE);
                if (!write.isFirst) {
                    // A term's second write may still look for a predecessor.
                    database.write(guard, held.term(), false);
                    database.write(guard, held.term(), false);
                }
                do {
                    long startNanos = System.nanoTime();
                    database.write(guard, held.term(), write.isOnce);
                    millis.add((System.nanoTime() - startNanos) / 1e6);
                } while (!write.isFirst && !isComplete(millis));
            }
        }
        return millis;
    }

    private static boolean isComplete(List<Double> millis) {
        return millis.size() == BLOCK_WRITES_MAX
                || millis.stream().mapToDouble(Double::doubleValue).sum() > BLOCK_TIME_MAX.toMillis();
    }

    private Table table() {
        Table table = new Table("ten times the", "write", "1x", "10x", "10x/1x", "once/update at 1x", "at 10x");
        for (Comparison both : comparisons()) {
            for (Write write : Write.values()) {
                double small = median(both.small, write);
                double large = median(both.large, write);
                Write update = write.isFirst ? Write.FIRST_UPDATE : Write.UPDATE;
                table.row(
                        both.name,
                        write.title,
                        Figures.millis(small),
                        Figures.millis(large),
                        Figures.ratio(large, small),
                        write.isOnce ? Figures.ratio(small, median(both.small, update)) : "",
                        write.isOnce ? Figures.ratio(large, median(both.large, update)) : "");
            }
        }
        return table;
    }

    private double median(Load load, Write write) {
        return findings.series(load.toString(), write.title).median();
    }
}
