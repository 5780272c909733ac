package io.mandate.verify.bank.plan;

import io.mandate.fixtures.FailoverUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Where and how the bank runs. Consecutive seeds take the setups in turn, and seed 1 takes the first.
 *
 * @param failover the form of the pools' URL in {@link Way#FAILOVER}, and null in the other ways
 */
public record Setup(
        Server server,
        Isolation isolation,
        Way way,
        @Nullable FailoverUrl failover) {
    public static final List<Setup> ALL = all();

    public static Setup of(long seed) {
        return ALL.get(Math.floorMod(seed - 1, ALL.size()));
    }

    private static List<Setup> all() {
        List<Setup> setups = new ArrayList<>();
        for (Way way : Way.values()) {
            setups.addAll(way == Way.FAILOVER ? onEachFailoverUrl() : onEachServerAndLevel(way));
        }
        return List.copyOf(setups);
    }

    private static List<Setup> onEachServerAndLevel(Way way) {
        List<Setup> setups = new ArrayList<>();
        for (Isolation isolation : Isolation.values()) {
            for (Server server : Server.values()) {
                if (way.runsOn(server) && (server.isInnoDb() || isolation != Isolation.READ_UNCOMMITTED)) {
                    setups.add(new Setup(server, isolation, way, null));
                }
            }
        }
        return setups;
    }

    /** Only at the servers' default level, because a driver reconnects in the same way at each level. */
    private static List<Setup> onEachFailoverUrl() {
        List<Setup> setups = new ArrayList<>();
        for (FailoverUrl url : FailoverUrl.values()) {
            Server server = url.isOfMariaDb() ? Server.MARIADB : Server.MYSQL;
            setups.add(new Setup(server, Isolation.REPEATABLE_READ, Way.FAILOVER, url));
        }
        return setups;
    }

    @Override
    public String toString() {
        String place = failover == null ? server + " " + isolation : failover.name();
        return (place + " " + way).toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
