package io.mandate.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The candidates of one scene. Confined to one thread. */
final class Candidates implements AutoCloseable {
    /** A candidate in one of its terms. */
    record Leader(CandidateProcess process, String token) {
        String name() {
            return process.name();
        }

        /**
         * Requires that the candidate has not reported the end of this term.
         *
         * @throws TermLostException if it has
         */
        void requireTerm() {
            if (process.output("stops").contains(token)) {
                throw new TermLostException(name() + " lost its term " + token);
            }
        }
    }

    /**
     * What a candidate has reported of a write.
     *
     * @param kind the first word of its line, such as "refused"
     */
    record Result(String kind, String text) {}

    static final List<String> NAMES = List.of("ada", "bob", "cyd");

    /** Entries for the earlier leader to overwrite. */
    private static final int ENTRIES_OF_THE_NEXT = 10;

    private static final int ENTRIES_OF_THE_FIRST = 5;

    private final Timeline timeline;
    private final Waiting waiting;
    private final Duration ttl;
    private final List<CandidateProcess> candidates = new ArrayList<>();

    /** The number of lines that each candidate had printed at the last {@link #mark}. */
    private final Map<CandidateProcess, Integer> marks = new HashMap<>();

    Candidates(
            Timeline timeline,
            Waiting waiting,
            DemoNodes nodes,
            String election,
            List<String> ledgerOptions,
            Duration ttl,
            Duration grace)
            throws InterruptedException {
        this.timeline = timeline;
        this.waiting = waiting;
        this.ttl = ttl;
        for (String name : NAMES) {
            List<String> arguments = new ArrayList<>(List.of(
                    "demo-candidate",
                    "--store",
                    nodes.store(),
                    "--election",
                    election,
                    "--candidate",
                    name,
                    "--ttl",
                    ttl.toMillis() + "ms",
                    "--early-take-over",
                    grace.toMillis() + "ms"));
            arguments.addAll(ledgerOptions);
            candidates.add(nodes.startCandidate(name, arguments, election + "-" + name + ".log"));
        }
        try {
            for (CandidateProcess candidate : candidates) {
                waiting.forValue(candidate.name() + " to join", () -> candidate.find(0, line -> line.equals("joined")));
            }
        } catch (InterruptedException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    List<String> acknowledged() {
        List<String> entries = new ArrayList<>();
        candidates.forEach(candidate -> entries.addAll(candidate.output("wrote")));
        return entries;
    }

    /** Checks that the ledger has no gap, and all entries that were acknowledged. */
    void check(Ledger ledger, String kind) throws Exception {
        // In this order: an acknowledged entry is in the ledger before it is reported.
        List<String> acknowledged = acknowledged();
        List<String> lines = ledger.lines();
        boolean numbered =
                IntStream.range(0, lines.size()).allMatch(i -> lines.get(i).startsWith((i + 1) + " "));
        timeline.check(
                numbered && lines.containsAll(acknowledged),
                "the %s is correct: %d entries without a gap, with all %d acknowledged ones",
                kind,
                lines.size(),
                acknowledged.size());
    }

    /** The first leader, when it has written a few entries. */
    Leader leader() throws InterruptedException {
        Leader leader = nextLeader(null);
        for (int i = 0; i < ENTRIES_OF_THE_FIRST; i++) {
            awaitEntry(leader);
        }
        timeline.note("%s (pid %d) leads with token %s and writes", leader.name(), leader.process.pid(), leader.token);
        return leader;
    }

    /** Makes {@link #nextLeader} ignore the lines printed so far. */
    void mark() {
        candidates.forEach(candidate -> marks.put(candidate, candidate.linesSoFar()));
    }

    /** The present leader; or, with a leader before, another candidate that has begun to lead since the mark. */
    Leader nextLeader(@Nullable Leader before) throws InterruptedException {
        return waiting.forValue(
                before == null ? "a candidate to lead" : "another candidate than " + before.name() + " to lead",
                () -> candidates.stream()
                        .filter(candidate -> before == null
                                ? candidate.output("leads").size()
                                        > candidate.output("stops").size()
                                : candidate != before.process && candidate.leadsSince(marks.getOrDefault(candidate, 0)))
                        .findFirst()
                        .map(Candidates::inLatestTerm));
    }

    private static Leader inLatestTerm(CandidateProcess candidate) {
        List<String> tokens = candidate.output("leads");
        return new Leader(candidate, tokens.getLast());
    }

    /** Waits until the leader has written another entry in its term. */
    void awaitEntry(Leader leader) throws InterruptedException {
        await(leader, leader.process.linesSoFar(), "write", line -> line.startsWith("wrote "));
    }

    /**
     * Waits for a line of a leader.
     *
     * @param what the expected event, for messages
     * @throws TermLostException if the term ended before
     */
    private String await(Leader leader, int after, String what, Predicate<String> wanted) throws InterruptedException {
        return waiting.forValue(leader.name() + " to " + what, () -> {
            leader.requireTerm();
            return leader.process.find(after, wanted);
        });
    }

    /**
     * Stops the leader with SIGSTOP in a write, and returns its entry when another candidate leads and has written.
     *
     * @param state what the leader has done so far, with %s for the entry
     */
    String stopInTheMiddleOfAWrite(Leader leader, String state) throws Exception {
        int before = leader.process.linesSoFar();
        leader.process.send("hold");
        String entry = await(leader, before, "begin a write", line -> line.startsWith("holds "))
                .substring("holds ".length());
        mark();
        leader.process.signal("STOP");
        long stoppedNanos = System.nanoTime();
        timeline.note("kill -STOP %s, which %s", leader.name(), state.replace("%s", entry));
        Leader next = nextLeader(leader);
        long leadsNanos = System.nanoTime();
        timeline.note(
                "%s leads %.0f ms later (a TTL is %d ms)",
                next.name(), (leadsNanos - stoppedNanos) / 1e6, ttl.toMillis());
        waiting.until("an entry of a leader after " + leader.name(), () -> entriesOfOthers(leader) > 0);
        timeline.note(
                "the first write is committed %.0f ms after that, while %s is still stopped",
                (System.nanoTime() - leadsNanos) / 1e6, leader.name());
        waiting.until(
                ENTRIES_OF_THE_NEXT + " entries of the leaders after " + leader.name(),
                () -> entriesOfOthers(leader) >= ENTRIES_OF_THE_NEXT);
        return entry;
    }

    /** Kills the leader with SIGKILL; returns when another candidate leads and has written. */
    void kill(Leader leader) throws InterruptedException {
        mark();
        waiting.release(leader.process);
        timeline.note("kill -9 %s, whose TTL is %d s", leader.name(), ttl.toSeconds());
        long killedNanos = System.nanoTime();
        leader.process.close();
        Leader next = nextLeader(leader);
        double millis = (System.nanoTime() - killedNanos) / 1e6;
        awaitEntry(next);
        timeline.check(
                Long.parseLong(next.token) > Long.parseLong(leader.token),
                "%s leads %.0f ms later with token %s, and writes",
                next.name(),
                millis,
                next.token);
    }

    /** Counts the entries of all others: on a busy machine the next leader may lose its term too. */
    private int entriesOfOthers(Leader leader) {
        return candidates.stream()
                .filter(candidate -> candidate != leader.process)
                .mapToInt(candidate -> candidate.countSince(marks.getOrDefault(candidate, 0), "wrote"))
                .sum();
    }

    /** Wakes a stopped leader with SIGCONT, and returns the result of its write. */
    Result wake(Leader leader) throws Exception {
        CandidateProcess stopped = leader.process;
        int before = stopped.linesSoFar();
        // The line is there when the process wakes.
        stopped.send("go on");
        stopped.signal("CONT");
        timeline.noteContinued(stopped.name());
        String[] words = waiting.forValue(
                        stopped.name() + " to write",
                        () -> stopped.find(before, line -> line.matches("(refused|failed|wrote|missed|stops) .*")))
                .split(" ", 2);
        return new Result(words[0], words[1]);
    }

    @Override
    public void close() {
        candidates.forEach(waiting::release);
        candidates.forEach(CandidateProcess::close);
    }
}
