package io.mandate.verify.bank.branch;

import io.mandate.verify.bank.plan.Event.Kind;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Asks the server whether the bystander's transaction waits for a lock. A slow transaction alone proves nothing. */
final class LockWatch {
    private static final int PAUSE_MILLIS_MAX = 20;

    /** The number tells the transactions of one session apart. */
    private record Watched(long session, long number) {}

    private final Office office;
    private final AtomicReference<@Nullable Watched> current = new AtomicReference<>();
    private final Map<Kind, Watched> lastReported = new EnumMap<>(Kind.class);
    private long transactions;

    LockWatch(Office office) {
        this.office = office;
    }

    /** Called by the bystander when it has a session. */
    void begin(long session) {
        current.set(new Watched(session, ++transactions));
    }

    /** Called by the bystander before its commit, after which a proxy may give the session to a teller. */
    void end() {
        current.set(null);
    }

    /** @param directUrl leads past the pool and any proxy */
    void watch(String directUrl, BooleanSupplier goesOn) throws SQLException {
        Sessions sessions = new Sessions(office.setup.server());
        try (Connection direct = DriverManager.getConnection(directUrl)) {
            while (goesOn.getAsBoolean()) {
                Watched watched = current.get();
                Pause.upTo(PAUSE_MILLIS_MAX);
                if (watched != null && watched.equals(current.get())) {
                    Optional<String> wait = sessions.lockWait(direct, watched.session());
                    // Only if the session was the bystander's before and after the look.
                    if (wait.isPresent() && watched.equals(current.get())) {
                        report(watched, wait.get());
                    }
                }
            }
        }
    }

    /** Reports each kind of wait once for a transaction. */
    private void report(Watched watched, String wait) {
        Kind kind = kindOf(wait);
        if (!watched.equals(lastReported.put(kind, watched))) {
            office.report(kind, wait);
        }
    }

    /**
     * Excuses only an insert into the table of fences, which the bystander makes in one turn. When a teller's first
     * write of an account rolls back, InnoDB turns the locks on the removed rows into gap locks, and no guard can
     * prevent that. GuardNeighboursTest shows that a first write which stays open locks no gap.
     *
     * @param wait as {@link Sessions#lockWait} describes it
     */
    static Kind kindOf(String wait) {
        return wait.contains("`mandate_fence`") && wait.contains("insert intention waiting")
                ? Kind.NEW_FENCE_WAITED
                : Kind.BYSTANDER_BLOCKED;
    }
}
