package io.mandate.verify.bank.branch;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Setup;
import io.mandate.verify.bank.plan.Way;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** What the tellers and the bystander of one branch share in one round. Thread-safe. */
final class Office {
    /** So long that only a planned stall loses a lock. */
    private static final Duration TTL = Duration.ofSeconds(60);

    /** So few that most operations purge an earlier one. */
    private static final int OPERATIONS_KEPT = 2;

    final Setup setup;
    final Pool pool;

    private final LeaseStore store;
    private final String round;
    private final @Nullable WatchedPool watched;
    private final Map<String, JdbcGuard> guards = new ConcurrentHashMap<>();

    /** @param round keeps the locks apart from those that a process of an earlier round has left behind */
    Office(Setup setup, Pool pool, LeaseStore store, String round) {
        this.setup = setup;
        this.pool = pool;
        this.store = store;
        this.round = round;
        this.watched = setup.way().hasSessionGuard() ? new WatchedPool(pool) : null;
    }

    static String resource(int account) {
        return "account-" + account;
    }

    /** The builder of a resource's lock, whose key is the resource. */
    ElectionBuilder election(String resource) {
        return Election.on(store).name(round + "/" + resource).ttl(TTL);
    }

    JdbcGuard guard(String resource) {
        return guards.computeIfAbsent(
                resource,
                name -> JdbcGuard.on(pool)
                        .resource(name)
                        .retention(Duration.ofHours(1), OPERATIONS_KEPT)
                        .build());
    }

    /** The pool as the application sees it, which is watched if the round has a session guard. */
    DataSource source() {
        return watched == null ? pool : watched.source();
    }

    /** Runs work under the session guard, which only {@linkplain Way#hasSessionGuard some ways} have. */
    <T> T underSessionGuard(Term term, Callable<T> work) throws Exception {
        return Objects.requireNonNull(watched).call(term, work);
    }

    void report(Event.Kind kind, Object detail) {
        System.out.println(new Event(kind, detail.toString()));
    }
}
