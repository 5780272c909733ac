package io.mandate.demo;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.mandate.election.TermEnd;
import io.mandate.election.TermRecord;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.LeaseStore;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.store.etcd.EtcdOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The scenes of {@code mandate demo}: candidates write a file, and a leader is killed, or stopped in a write. */
final class LedgerDemo {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration LONG_TTL = Duration.ofSeconds(10);
    private static final Duration GRACE = Duration.ofMillis(150);

    private static final String ABOUT_TO_WRITE = "has read the file and is about to write entry %s";

    private final Timeline timeline;
    private final Waiting waiting;
    private final DemoNodes nodes;

    LedgerDemo(Timeline timeline, Waiting waiting, DemoNodes nodes) {
        this.timeline = timeline;
        this.waiting = waiting;
        this.nodes = nodes;
    }

    void killed(Attempt attempt) throws Exception {
        timeline.note("--- early take-over: a lease ends %d ms after its connection", GRACE.toMillis());
        Path path = nodes.workplace(attempt.named("early-ledger"));
        String election = nodes.nameInStore(attempt.named("early"));
        Duration ttl = Collections.max(List.of(LONG_TTL, attempt.ttl()));
        try (Candidates candidates = candidates(election, path, true, ttl, GRACE);
                LeaseStore store = nodes.connect()) {
            waiting.until(
                    "all candidates to campaign",
                    () -> StoredElections.candidates(store, election)
                            .handle((queue, tooBusy) -> queue != null && queue.size() == Candidates.NAMES.size())
                            .toCompletableFuture()
                            .join());
            candidates.kill(candidates.leader());
            candidates.check(new FileLedger(FileGuard.at(path)), "file");
        }
    }

    void guarded(Attempt attempt) throws Exception {
        timeline.note("--- with a guard: a versioned file that compares fencing tokens");
        Path path = nodes.workplace(attempt.named("ledger"));
        String election = nodes.nameInStore(attempt.named("guarded"));
        try (Candidates candidates = candidates(election, path, true, attempt.ttl(), Duration.ZERO);
                LeaseStore store = nodes.connect()) {
            Candidates.Leader leader = candidates.leader();
            if (!nodes.isEmpty()) {
                storeLosesItsLeader(candidates, leader, attempt.ttl());
            }
            candidates.stopInTheMiddleOfAWrite(leader, ABOUT_TO_WRITE);
            Candidates.Result result = candidates.wake(leader);
            timeline.check(result.kind().equals("refused"), "%s is told: %s", leader.name(), result.text());
            candidates.check(new FileLedger(FileGuard.at(path)), "file");
            resign(candidates, store, election);
            for (TermRecord term : history(store, election)) {
                timeline.note(
                        "history: token %d %s from %s, %s",
                        term.token(),
                        term.candidate(),
                        term.from(),
                        term.why().map(why -> "ended: " + why).orElse("leads"));
            }
        }
    }

    void unguarded(Attempt attempt) throws Exception {
        timeline.note("--- the same without the guard: a plain file, written by the present leader");
        Path path = nodes.workplace(attempt.named("plain-ledger"));
        String election = nodes.nameInStore(attempt.named("unguarded"));
        try (Candidates candidates = candidates(election, path, false, attempt.ttl(), Duration.ZERO)) {
            Candidates.Leader leader = candidates.leader();
            candidates.stopInTheMiddleOfAWrite(leader, ABOUT_TO_WRITE);
            candidates.wake(leader);
            List<String> acknowledged = candidates.acknowledged();
            List<String> lines = new PlainFileLedger(path).lines();
            long lost = acknowledged.stream()
                    .filter(entry -> !lines.contains(entry))
                    .count();
            timeline.check(
                    lost > 0,
                    "corrupted, as expected: %d entries were acknowledged, and an earlier leader has overwritten %d of "
                            + "them",
                    acknowledged.size(),
                    lost);
        }
    }

    private Candidates candidates(String election, Path file, boolean guarded, Duration ttl, Duration grace)
            throws InterruptedException {
        List<String> ledger = List.of("--ledger", file.toString(), "--guarded=" + guarded);
        return new Candidates(timeline, waiting, nodes, election, ledger, ttl, grace);
    }

    /** An outage of the store that is shorter than the TTL costs no term. */
    private void storeLosesItsLeader(Candidates candidates, Candidates.Leader leader, Duration ttl) throws Exception {
        int node = storeLeader();
        nodes.kill(node);
        timeline.note("kill -9 %s, which led the store", nodes.name(node));
        long endNanos = System.nanoTime() + ttl.multipliedBy(2).toNanos();
        waiting.until("two TTLs to pass", () -> {
            leader.requireTerm();
            return System.nanoTime() - endNanos >= 0;
        });
        candidates.awaitEntry(leader);
        timeline.check(true, "two TTLs later %s still leads in its term %s", leader.name(), leader.token());
    }

    private int storeLeader() throws InterruptedException {
        EtcdOptions options = EtcdOptions.ofAddress(nodes.store());
        List<ManagedChannel> channels = options.security().channelBuilders(options.endpoints()).stream()
                .map(ManagedChannelBuilder::build)
                .toList();
        try {
            return waiting.forValue(
                    "a node that leads the store",
                    () -> IntStream.range(0, channels.size())
                            .filter(node -> leads(channels.get(node)))
                            .boxed()
                            .findFirst());
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static boolean leads(ManagedChannel node) {
        try {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(node)
                    .withDeadlineAfter(STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return status.getLeader() == status.getHeader().getMemberId();
        } catch (StatusRuntimeException doesNotSay) {
            return false;
        }
    }

    /**
     * Takes the reason from the election's history, which does not depend on how fast the next candidate takes over.
     */
    private void resign(Candidates candidates, LeaseStore store, String election) throws Exception {
        Candidates.Leader leader = candidates.nextLeader(null);
        long token = Long.parseLong(leader.token());
        candidates.mark();
        long askedNanos = System.nanoTime();
        waiting.release(leader.process());
        leader.process().terminate();
        Candidates.Leader next = candidates.nextLeader(leader);
        double millis = (System.nanoTime() - askedNanos) / 1e6;
        waiting.until(leader.name() + " to end", () -> !leader.process().isAlive());
        Optional<TermEnd> why = history(store, election).stream()
                .filter(term -> term.token() == token)
                .findFirst()
                .flatMap(TermRecord::why);
        if (!why.equals(Optional.of(TermEnd.RESIGNED))) {
            throw new TermLostException(leader.name() + " lost its term " + token + " before it had resigned");
        }
        timeline.check(
                true,
                "%s was asked to end (SIGTERM), finished its entry and resigned: %s leads %.0f ms later",
                leader.name(),
                next.name(),
                millis);
    }

    private List<TermRecord> history(LeaseStore store, String election) throws InterruptedException {
        return waiting.answer(
                "the history of the terms",
                () -> StoredElections.history(store, election).toCompletableFuture());
    }
}
