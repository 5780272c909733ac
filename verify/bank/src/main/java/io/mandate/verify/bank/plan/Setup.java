package io.mandate.verify.bank.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Where and how the bank runs. Consecutive seeds take the setups in turn, and seed 1 takes the first. */
public record Setup(Server server, Isolation isolation, Way way) {
    public static final List<Setup> ALL = all();

    public static Setup of(long seed) {
        return ALL.get(Math.floorMod(seed - 1, ALL.size()));
    }

    private static List<Setup> all() {
        List<Setup> setups = new ArrayList<>();
        for (Way way : Way.values()) {
            for (Isolation isolation : Isolation.values()) {
                for (Server server : Server.values()) {
                    if (way.runsOn(server) && (server.isInnoDb() || isolation != Isolation.READ_UNCOMMITTED)) {
                        setups.add(new Setup(server, isolation, way));
                    }
                }
            }
        }
        return List.copyOf(setups);
    }

    @Override
    public String toString() {
        return (server + " " + isolation + " " + way).toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
