package io.mandate.demo;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The scene of {@code mandate demo} on PostgreSQL: a leader is stopped inside a guarded transaction. */
final class TransactionDemo {
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private final Timeline timeline;
    private final Waiting waiting;
    private final DemoNodes nodes;

    TransactionDemo(Timeline timeline, Waiting waiting, DemoNodes nodes) {
        this.timeline = timeline;
        this.waiting = waiting;
        this.nodes = nodes;
    }

    void frozen(Attempt attempt) throws Exception {
        timeline.note(
                "--- with a guard in this database: a table, written in transactions that compare fencing tokens");
        String name = nodes.nameInStore(attempt.named("table"));
        TableLedger ledger = new TableLedger(nodes.store(), name);
        AtomicBoolean exists = new AtomicBoolean(true);
        // Other hooks kill the candidates, which ends their transactions.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> drop(ledger, name, exists), "demo-schema"));
        try {
            if (create(ledger)) {
                play(ledger, name, attempt.ttl());
            } else {
                exists.set(false);
            }
        } finally {
            drop(ledger, name, exists);
        }
    }

    private synchronized boolean create(TableLedger ledger) throws SQLException {
        try {
            ledger.create();
            return true;
        } catch (SQLException refused) {
            if (!INSUFFICIENT_PRIVILEGE.equals(refused.getSQLState())) {
                throw refused;
            }
            timeline.note("left out: this scene needs a schema of its own, and so GRANT CREATE ON DATABASE");
            return false;
        }
    }

    /** Synchronized, so that the JVM does not end while the other thread creates or drops the schema. */
    private synchronized void drop(TableLedger ledger, String name, AtomicBoolean exists) {
        try {
            if (exists.getAndSet(false)) {
                ledger.drop();
            }
        } catch (SQLException left) {
            System.err.println("mandate: the schema \"" + name + "\" could not be dropped: " + left.getMessage());
        }
    }

    private void play(TableLedger ledger, String name, Duration ttl) throws Exception {
        try (Candidates candidates =
                new Candidates(timeline, waiting, nodes, name, List.of("--schema", name), ttl, Duration.ZERO)) {
            Candidates.Leader leader = candidates.leader();
            String entry = candidates.stopInTheMiddleOfAWrite(leader, "has inserted entry %s and is about to commit");
            Candidates.Result result = candidates.wake(leader);
            timeline.check(
                    result.text().contains("nothing was written"), "%s is told: %s", leader.name(), result.text());
            timeline.check(!ledger.lines().contains(entry), "that is true: the table has no entry %s", entry);
            candidates.check(ledger, "table");
        }
    }
}
