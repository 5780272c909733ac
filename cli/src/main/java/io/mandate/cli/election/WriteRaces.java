package io.mandate.cli.election;

import io.mandate.cli.connect.TimeoutRetries;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether a store's conditional writes are atomic. In each race, several clients create the same key at once, or
 * replace the same version of it. A store that compares and writes in two steps, as some servers with S3's interface
 * do, sometimes accepts more than one of the writes. In an election, several candidates would then lead.
 */
final class WriteRaces {
    static final int CLIENTS = 8;

    /**
     * The kind of write that the clients race with. A server may enforce the condition of one kind and not of the
     * other.
     */
    enum Kind {
        REPLACEMENT(40, "replaced 1 version"),

        /** Creations get fewer races, because in a store without leases each race leaves a record behind. */
        CREATION(10, "created 1 key");

        final int races;
        final String deed;

        Kind(int races, String deed) {
            this.races = races;
            this.deed = deed;
        }
    }

    /**
     * The outcome of the races of one kind.
     *
     * @param races the number of races that were run; the test stops after the first race with several winners
     * @param won the number of races with exactly one winner
     * @param winnersMax the largest number of winners in one race
     * @param failedWrites the number of writes without an answer. They do not count as winners, because a candidate
     *     would not lead after such a write
     * @param lastFailure why the last of those writes failed; null if none failed
     */
    record Seen(
            Kind kind,
            int races,
            int won,
            int winnersMax,
            int failedWrites,
            @Nullable String lastFailure) {
        /** Whether too few races had a winner to show anything. */
        boolean isTooLittle() {
            return won < kind.races / 2;
        }

        String text() {
            String winners;
            if (winnersMax > 1) {
                winners = winnersMax + " of " + CLIENTS + " clients won race " + races;
            } else if (won == races) {
                winners = "1 of " + CLIENTS + " clients won each of " + races + " races";
            } else if (won == 0) {
                winners = "none of " + CLIENTS + " clients won any of " + races + " races";
            } else {
                winners = "1 of " + CLIENTS + " clients won " + won + " of " + races + " races, and nobody the rest";
            }
            return winners
                    + (failedWrites == 0 ? "" : "; " + failedWrites + " of " + races * CLIENTS + " writes failed");
        }
    }

    private final String directory =
            "mandate/check/" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    private final List<LeaseStore> clients = new ArrayList<>();
    private final TimeoutRetries retries;
    private int failedWrites;
    private @Nullable String lastFailure;

    private WriteRaces(TimeoutRetries retries) {
        this.retries = retries;
    }

    /**
     * Runs the races, and deletes their keys.
     *
     * @param open opens a new connection to the store
     */
    static Seen run(Kind kind, Supplier<LeaseStore> open, TimeoutRetries retries) throws InterruptedException {
        WriteRaces races = new WriteRaces(retries);
        try {
            for (int i = 0; i < CLIENTS; i++) {
                races.clients.add(open.get());
            }
            return races.raceAll(kind);
        } finally {
            races.clients.forEach(LeaseStore::close);
        }
    }

    private Seen raceAll(Kind kind) throws InterruptedException {
        LeaseStore first = clients.getFirst();
        long version = 0;
        int races = 0;
        int won = 0;
        int winnersMax = 0;
        boolean over = false;
        while (!over) {
            // Use a new directory for each creation. A store without leases keeps a directory in one record, so only a
            // key in a new directory makes it create a record.
            String key = directory + (kind == Kind.CREATION ? "-" + races : "") + "/race";
            if (races == 0 || kind == Kind.CREATION) {
                lineUp(key);
            }
            int winners = race(key, races++, version);
            won += winners == 1 ? 1 : 0;
            winnersMax = Math.max(winnersMax, winners);
            over = races == kind.races || winners > 1;
            Optional<Entry> present = retries.answer(() -> first.read(key));
            if (present.isPresent() && (over || kind == Kind.CREATION)) {
                retries.answer(() -> first.delete(key, present.get().creation()));
            } else {
                version = present.map(Entry::version).orElse(0L);
            }
        }
        return new Seen(kind, races, won, winnersMax, failedWrites, lastFailure);
    }

    /**
     * Makes every client read the key before a race. A client that still had to connect, or to read the key's record,
     * would come too late.
     */
    private void lineUp(String key) throws InterruptedException {
        for (LeaseStore client : clients) {
            retries.answer(() -> client.read(key));
        }
    }

    private int race(String key, int number, long version) throws InterruptedException {
        List<CompletionStage<CasResult>> writes = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            writes.add(clients.get(i).compareAndSet(key, version, "client " + i + " in race " + number, 0));
        }
        int winners = 0;
        for (CompletionStage<CasResult> write : writes) {
            try {
                winners += TimeoutRetries.once(write) instanceof CasResult.Written ? 1 : 0;
            } catch (StoreException failed) {
                failedWrites++;
                lastFailure = failed.getMessage();
            }
        }
        return winners;
    }
}
