package io.mandate.demo;

import io.mandate.election.CandidateClosedException;
import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.store.LeaseStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A candidate that appends lines to a ledger while it leads, and reports each step on standard output. After the line
 * {@code hold} on its standard input, it pauses in its next write until the next line: there it can be stopped at the
 * worst moment.
 */
public final class LedgerKeeper {
    private static final long ENTRY_MILLIS = 40;

    private final Ledger ledger;
    private final BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

    public LedgerKeeper(Ledger ledger) {
        this.ledger = ledger;
    }

    /** Campaigns and leads until this process is asked to end. */
    public void run(LeaseStore store, String election, String candidate, Duration ttl) throws Exception {
        run(Election.on(store).name(election).ttl(ttl), candidate);
    }

    void run(ElectionBuilder election, String candidate) throws Exception {
        try (Election joined = election.candidate(candidate).join()) {
            report("joined");
            joined.runWhileLeading(term -> lead(term, candidate));
        } catch (CandidateClosedException ended) {
            report("left");
        }
    }

    private static void report(String what) {
        System.out.println(what);
        System.out.flush();
    }

    private void lead(Term term, String candidate) throws Exception {
        report("leads " + term.token());
        try {
            for (long pauseMillis = 0; !resignRequestedWithin(term, pauseMillis); pauseMillis = ENTRY_MILLIS) {
                Ledger.Snapshot seen = ledger.read();
                String line = seen.next(candidate);
                term.requireValid(Duration.ZERO);
                if (append(UncheckedTerm.of(term), seen, line)) {
                    report("wrote " + line);
                } else {
                    report("missed " + line);
                }
            }
        } catch (StaleTokenException refused) {
            report("refused " + refused.getMessage());
            throw refused;
        } catch (GuardException failed) {
            report("failed " + failed.getMessage());
            // A successor has ended the transaction only if the term is over.
            term.requireValid(Duration.ZERO);
            throw failed;
        } finally {
            report("stops " + term.token());
        }
    }

    private void holdIfOrdered(String line) {
        try {
            if (orders.ready() && orders.readLine().equals("hold")) {
                report("holds " + line);
                orders.readLine();
            }
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }

    /**
     * Writes on another thread, where no interruption reaches it: the demo shows a write that has already been sent.
     */
    private boolean append(Term term, Ledger.Snapshot seen, String line) throws Exception {
        CompletableFuture<Boolean> appended = CompletableFuture.supplyAsync(() -> {
            try {
                return ledger.append(term, seen, line, () -> holdIfOrdered(line));
            } catch (Exception failed) {
                throw new CompletionException(failed);
            }
        });
        try {
            return appended.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }

    private static boolean resignRequestedWithin(Term term, long millis) throws Exception {
        try {
            term.resignRequested().get(millis, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException notYet) {
            return false;
        }
    }
}
