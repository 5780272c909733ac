package io.mandate.verify.bank.plan;

import java.util.List;

/** How the transfers of a round are guarded. A new way comes last, so that the first seeds keep their setups. */
public enum Way {
    /** Java and the SQL functions side by side, whose terms must fence each other. */
    MIXED,
    JAVA,
    SQL,
    /** Plain JDBC under a {@code SessionGuard}. It mixes with no other way, because its fences are not theirs. */
    SESSION,
    /** As {@link #SESSION}, on a URL whose driver reconnects, and with work that goes on after a failed statement. */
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
