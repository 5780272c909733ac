package io.mandate.verify.election;

import io.mandate.demo.CandidateProcess;
import io.mandate.demo.Ledger;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees.Expiry;
import io.mandate.election.store.Stores;
import io.mandate.verify.process.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Repeatedly stops the leader of two candidates with SIGSTOP, between its last check and its write, for longer than its
 * lease lasts. The other one leads and writes; then the first wakes and writes.
 */
final class PausedLeaderRun {
    private static final Duration TTL = Duration.ofMillis(600);

    /** Where candidates end the leases of others, which they do not for less. */
    private static final Duration EMULATED_TTL = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(5);

    private final CandidateProcess one;
    private final CandidateProcess two;
    /** Candidates that were sent {@code hold} and have not yet paused. */
    private final Set<CandidateProcess> ordered = new HashSet<>();

    private PausedLeaderRun(CandidateProcess one, CandidateProcess two) {
        this.one = one;
        this.two = two;
    }

    /**
     * The result of a run.
     *
     * @param staleWritesAccepted writes of replaced leaders that the resource accepted
     * @param staleWritesRefused writes of replaced leaders that the guard refused
     * @param acknowledged entries whose write was acknowledged
     * @param lost acknowledged entries that are not in the ledger at the end
     */
    record Report(int rounds, int staleWritesAccepted, int staleWritesRefused, int acknowledged, int lost) {}

    /** @param store the address of the election's store */
    static Report run(String store, LedgerKind resource, String place, boolean guarded, int rounds) throws Exception {
        try (LeaseStore connected = Stores.open(store);
                CandidateProcess one = start(store, "one", ttl(connected), resource, place, guarded);
                CandidateProcess two = start(store, "two", ttl(connected), resource, place, guarded)) {
            one.await(0, line -> line.equals("joined"));
            two.await(0, line -> line.equals("joined"));
            PausedLeaderRun run = new PausedLeaderRun(one, two);
            int accepted = 0;
            int refused = 0;
            for (int round = 0; round < rounds; round++) {
                String answer = run.round();
                accepted += answer.startsWith("wrote ") ? 1 : 0;
                refused += answer.startsWith("refused ") ? 1 : 0;
            }
            List<String> acknowledged = new ArrayList<>(one.output("wrote"));
            acknowledged.addAll(two.output("wrote"));
            List<String> lines = linesOf(resource.open(place, connected, guarded));
            int lost = (int)
                    acknowledged.stream().filter(line -> !lines.contains(line)).count();
            if (guarded && !isNumbered(lines)) {
                throw new AssertionError("the ledger has gaps: " + lines);
            }
            return new Report(rounds, accepted, refused, acknowledged.size(), lost);
        }
    }

    private static List<String> linesOf(Ledger ledger) throws Exception {
        try {
            return ledger.lines();
        } finally {
            if (ledger instanceof AutoCloseable clients) {
                clients.close();
            }
        }
    }

    private static boolean isNumbered(List<String> lines) {
        return IntStream.range(0, lines.size()).allMatch(i -> lines.get(i).startsWith((i + 1) + " "));
    }

    private static Duration ttl(LeaseStore store) {
        return store.guarantees().expiry() == Expiry.OBSERVER ? EMULATED_TTL : TTL;
    }

    private static CandidateProcess start(
            String store, String name, Duration ttl, LedgerKind resource, String place, boolean guarded) {
        return CandidateProcess.start(name, LedgerMain.command(store, name, ttl, resource, place, guarded));
    }

    /** Returns the line that reports the result of the stopped leader's write. */
    private String round() throws Exception {
        CandidateProcess leader = holding();
        CandidateProcess other = leader == one ? two : one;
        int otherBefore = other.linesSoFar();
        leader.signal("STOP");
        String first = other.await(otherBefore, line -> line.startsWith("wrote ") || line.startsWith("holds "));
        if (first.startsWith("holds ")) {
            // It was sent "hold" in an earlier term, which had ended before it could pause.
            ordered.remove(other);
            other.send("go on");
            other.await(otherBefore, line -> line.startsWith("wrote "));
        }
        int held = leader.linesSoFar();
        leader.send("go on");
        leader.signal("CONT");
        String answer = leader.await(held, PausedLeaderRun::reportsTheWrite);
        leader.await(held, line -> line.startsWith("stops "));
        return answer;
    }

    /**
     * Makes a leader pause between its last check and its write. If it loses its term before that, it pauses in its
     * next one.
     */
    private CandidateProcess holding() throws InterruptedException {
        while (true) {
            CandidateProcess leader = eitherLeads();
            int before = leader.linesSoFar();
            if (ordered.add(leader)) {
                leader.send("hold");
            }
            if (leader.await(before, line -> line.startsWith("holds ") || line.startsWith("stops "))
                    .startsWith("holds ")) {
                ordered.remove(leader);
                return leader;
            }
        }
    }

    private CandidateProcess eitherLeads() {
        while (true) {
            for (CandidateProcess candidate : List.of(one, two)) {
                if (candidate.output("leads").size() > candidate.output("stops").size()) {
                    return candidate;
                }
            }
            Pause.of(POLL);
        }
    }

    private static boolean reportsTheWrite(String line) {
        return line.startsWith("wrote ")
                || line.startsWith("refused ")
                || line.startsWith("missed ")
                || line.startsWith("stops ");
    }
}
