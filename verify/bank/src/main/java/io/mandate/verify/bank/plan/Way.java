package io.mandate.verify.bank.plan;

import java.util.List;

/** How the transfers of a round are guarded. A new way comes last, so that the first seeds keep their setups. */
public enum Way {
    /** Java and the SQL functions side by side, whose terms must fence each other. */
    MIXED,
    JAVA,
    SQL,
    /**
     * Plain JDBC under a {@code SessionGuard} for each lock, committed by the driver or by SQL. It mixes with no other
     * way, because its fences are not theirs, and it does not run on the faulty library.
     *
     * <p>The bystander shares the watched pool, and takes every second turn under a session guard for its own lock.
     * Every second paused holder keeps its own term, which knows that it has ended. Balances are read from the primary,
     * because Pgpool-II would ask the standby.
     */
    SESSION,
    /**
     * As {@link #SESSION}, on a URL whose driver reconnects. A transfer reads its balances once, and tries its writes
     * three times on the same connection, which the pool leaves open after its link has failed. So a paused holder
     * whose session was ended loses an update, unless the guard stops it in the session that the driver opens next.
     */
    FAILOVER;

    public boolean hasSessionGuard() {
        return this == SESSION || this == FAILOVER;
    }

    /** Whether this way runs on a server. A session guard refuses PgBouncer, which shares sessions among clients. */
    boolean runsOn(Server server) {
        return !hasSessionGuard() || server != Server.PGBOUNCER;
    }

    /** The entries to choose from. */
    public List<Entry> entries() {
        return switch (this) {
            case MIXED -> List.of(Entry.GUARD, Entry.ENTER, Entry.FUNCTIONS);
            case JAVA -> List.of(Entry.GUARD, Entry.ENTER);
            case SQL -> List.of(Entry.FUNCTIONS);
            case SESSION -> List.of(Entry.DRIVER_COMMIT, Entry.SQL_COMMIT);
            case FAILOVER -> List.of(Entry.DRIVER_RETRY, Entry.SQL_RETRY);
        };
    }
}
