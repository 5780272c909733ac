package io.mandate.verify.election;

import io.mandate.demo.LedgerKeeper;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.time.Duration;
import java.util.List;

/** The process of a candidate: {@code STORE CANDIDATE TTL_MILLIS RESOURCE PLACE GUARDED}. */
public final class LedgerMain {
    static final String ELECTION = "paused";

    private LedgerMain() {}

    /** The command line that starts the process. */
    static List<String> command(
            String store, String candidate, Duration ttl, LedgerKind resource, String place, boolean guarded) {
        return List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                LedgerMain.class.getName(),
                store,
                candidate,
                Long.toString(ttl.toMillis()),
                resource.fullName(),
                place,
                Boolean.toString(guarded));
    }

    public static void main(String[] arguments) throws Exception {
        try (LeaseStore store = Stores.open(arguments[0])) {
            Duration ttl = Duration.ofMillis(Long.parseLong(arguments[2]));
            boolean guarded = Boolean.parseBoolean(arguments[5]);
            LedgerKeeper keeper =
                    new LedgerKeeper(LedgerKind.named(arguments[3]).open(arguments[4], store, guarded));
            keeper.run(store, ELECTION, arguments[1], ttl);
        }
    }
}
