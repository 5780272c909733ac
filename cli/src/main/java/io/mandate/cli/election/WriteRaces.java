package io.mandate.cli.election;

import io.mandate.cli.support.Patience;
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
 * Lets several clients write a key at one version, again and again. A store that compares and writes in two steps, as
 * some servers with S3's interface do, accepts more than one of them now and then: so many candidates would lead.
 */
final class WriteRaces {
    static final int CLIENTS = 8;
    static final int RACES = 40;

    /**
     * What happened.
     *
     * @param races fewer than {@value #RACES} if one had several winners, which is then the last
     * @param won the races with one winner
     * @param winnersMax of one race
     * @param failedWrites those without an answer, which have not won: nobody would lead there
     * @param lastFailure why the last of them had none
     */
    record Seen(
            int races,
            int won,
            int winnersMax,
            int failedWrites,
            @Nullable String lastFailure) {
        /** Whether too few races had a winner to show anything. */
        boolean isTooLittle() {
            return won < RACES / 2;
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

    private final String key =
            "mandate/check/" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "/race";
    private final List<LeaseStore> clients = new ArrayList<>();
    private final Patience patience;
    private int failedWrites;
    private @Nullable String lastFailure;

    private WriteRaces(Patience patience) {
        this.patience = patience;
    }

    /**
     * Runs the races, and deletes the key.
     *
     * @param open opens a new connection to the store
     */
    static Seen run(Supplier<LeaseStore> open, Patience patience) throws InterruptedException {
        WriteRaces races = new WriteRaces(patience);
        try {
            for (int i = 0; i < CLIENTS; i++) {
                LeaseStore client = open.get();
                races.clients.add(client);
                // A client that has yet to connect would come too late for a race.
                patience.answer(() -> client.read(races.key));
            }
            return races.raceAll();
        } finally {
            races.clients.forEach(LeaseStore::close);
        }
    }

    private Seen raceAll() throws InterruptedException {
        LeaseStore first = clients.get(0);
        Optional<Entry> present = Optional.empty();
        int races = 0;
        int won = 0;
        int winnersMax = 0;
        while (races < RACES && winnersMax <= 1) {
            int winners = race(races++, present.map(Entry::version).orElse(0L));
            won += winners == 1 ? 1 : 0;
            winnersMax = Math.max(winnersMax, winners);
            present = patience.answer(() -> first.read(key));
        }
        if (present.isPresent()) {
            long creation = present.get().creation();
            patience.answer(() -> first.delete(key, creation));
        }
        return new Seen(races, won, winnersMax, failedWrites, lastFailure);
    }

    private int race(int number, long version) throws InterruptedException {
        List<CompletionStage<CasResult>> writes = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            writes.add(clients.get(i).compareAndSet(key, version, "client " + i + " in race " + number, 0));
        }
        int winners = 0;
        for (CompletionStage<CasResult> write : writes) {
            try {
                winners += Patience.once(write) instanceof CasResult.Written ? 1 : 0;
            } catch (StoreException failed) {
                failedWrites++;
                lastFailure = failed.getMessage();
            }
        }
        return winners;
    }
}
