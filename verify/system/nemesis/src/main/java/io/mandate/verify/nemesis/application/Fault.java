package io.mandate.verify.nemesis.application;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.fixtures.PostgresReplicas;
import io.mandate.fixtures.ServedStore;
import io.mandate.testkit.internal.LossyProxy;
import io.mandate.testkit.internal.LossyProxy.Side;
import io.mandate.verify.nemesis.worker.Ledgers;
import io.mandate.verify.nemesis.worker.Worker;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** What can happen to an instance, or to its store. */
enum Fault {
    PAUSE,
    KILL,
    CUT_OFF_FROM_STORE,
    CUT_OFF_FROM_ALL,
    PAUSE_IN_TRANSACTION,
    CLOCK_JUMPS,
    STORE_FAILS_OVER,
    RESET_BOTH_SIDES,
    RESET_CLIENT_SIDE,
    RESET_STORE_SIDE;

    static final List<Fault> OF_PROCESSES =
            List.of(PAUSE, KILL, CUT_OFF_FROM_STORE, CUT_OFF_FROM_ALL, PAUSE_IN_TRANSACTION);

    /** A pair begins with one of these. */
    static final List<Fault> OF_SURROUNDINGS = List.of(CLOCK_JUMPS, STORE_FAILS_OVER);

    static final List<Fault> RESETS = List.of(RESET_BOTH_SIDES, RESET_CLIENT_SIDE, RESET_STORE_SIDE);

    /** A fault that lasts. */
    interface Injected {
        /** Ends it, and returns whether it has fired. */
        boolean heal() throws Exception;
    }

    Injected inject(Fleet fleet, Instance victim, SplittableRandom random) throws Exception {
        return switch (this) {
            case PAUSE -> {
                victim.process().suspend();
                yield () -> {
                    victim.process().resume();
                    return true;
                };
            }
            case PAUSE_IN_TRANSACTION -> pauseTheNextWriter(fleet, victim);
            case KILL -> {
                victim.process().kill9();
                yield () -> {
                    victim.startAgain();
                    return true;
                };
            }
            case CUT_OFF_FROM_STORE -> cut(victim.toStore);
            case CUT_OFF_FROM_ALL ->
                cut(Stream.concat(victim.toStore.stream(), Stream.of(victim.toDatabase))
                        .toList());
            case CLOCK_JUMPS -> {
                fleet.journal.note("the clock of " + victim + " jumps by " + victim.clock.jump(random));
                yield victim.clock::correct;
            }
            case STORE_FAILS_OVER -> {
                ServedStore.Restart restart = fleet.stage.store().failOver().begin();
                yield () -> {
                    restart.run();
                    return true;
                };
            }
            case RESET_BOTH_SIDES -> reset(fleet, victim, Side.SERVER, Side.CLIENT);
            case RESET_CLIENT_SIDE -> reset(fleet, victim, Side.CLIENT);
            case RESET_STORE_SIDE -> reset(fleet, victim, Side.SERVER);
        };
    }

    /**
     * Locks the ledgers until an insert waits, and so holds its fence, and pauses the instance that sent it. Under
     * ShedLock that is often not the last writer, because the lock moves with each run.
     */
    private static Injected pauseTheNextWriter(Fleet fleet, Instance lastWriter) throws SQLException {
        DataSource database = fleet.stage.database().getPostgresDatabase();
        Supplier<Optional<Instance>> waiting = () -> Stream.concat(Stream.of(lastWriter), fleet.instances.stream())
                .filter(instance -> waitsToInsert(database, instance))
                .findFirst();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("LOCK ledger IN EXCLUSIVE MODE");
            holdsWithin(Worker.TTL, () -> waiting.get().isPresent());
            Optional<Instance> writer = waiting.get();
            Instance paused = writer.orElse(lastWriter);
            paused.process().suspend();
            fleet.journal.note(paused + " is paused");
            return () -> {
                paused.process().resume();
                return writer.isPresent();
            };
        }
    }

    private static boolean waitsToInsert(DataSource database, Instance instance) {
        String waiting = "pg_stat_activity WHERE wait_event_type = 'Lock' AND application_name = '" + instance.name
                + "' AND query LIKE '%" + Ledgers.markOf(Ledgers.TABLE) + "%'";
        try {
            return PostgresReplicas.count(database, waiting) > 0;
        } catch (SQLException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static Injected reset(Fleet fleet, Instance victim, Side... sides) {
        // A failover may just have closed them all.
        holdsWithin(Fleet.PROGRESS_TIMEOUT, () -> victim.toStore.stream().anyMatch(LossyProxy::hasConnections));
        long fromNanos = System.nanoTime();
        victim.toStore.forEach(proxy -> proxy.resetConnections(sides));
        return () -> {
            if (List.of(sides).contains(Side.SERVER)) {
                fleet.seemingDeaths.add(new SeemingDeath(victim.name, fromNanos, System.nanoTime()));
            }
            return victim.toStore.stream()
                    .map(LossyProxy::finishResets)
                    .toList()
                    .contains(true);
        };
    }

    private static Injected cut(List<LossyProxy> proxies) {
        proxies.forEach(LossyProxy::partition);
        return () -> proxies.stream().map(LossyProxy::heal).toList().contains(true);
    }
}
