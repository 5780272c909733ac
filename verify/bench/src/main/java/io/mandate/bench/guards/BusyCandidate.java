package io.mandate.bench.guards;

import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/** A candidate that prints when a term ends. Each line of its input starts a thread that allocates without a pause. */
final class BusyCandidate {
    /** What each thread keeps alive, and a collection must copy. */
    private static final int LIVE_KIBIBYTES = 1_024;

    private BusyCandidate() {}

    /** The arguments are the URL of the database, and the TTL in milliseconds. */
    public static void main(String[] arguments) throws IOException {
        try (LeaseStore store = Stores.open(arguments[0]);
                Election election = Election.on(store)
                        .name("busy")
                        .ttl(Duration.ofMillis(Long.parseLong(arguments[1])))
                        .join()) {
            election.runInEveryTerm(term -> term.ended().thenAccept(why -> System.out.println("ended " + why)));
            StuckWriter.report("joined");
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            while (input.readLine() != null) {
                Thread thread = new Thread(BusyCandidate::allocate, "load");
                thread.setDaemon(true);
                thread.start();
            }
        }
    }

    private static void allocate() {
        byte[][] live = new byte[LIVE_KIBIBYTES][];
        while (true) {
            Arrays.setAll(live, index -> new byte[1_024]);
        }
    }
}
