package io.mandate.bench.elections;

import io.mandate.bench.elections.Host.Candidate;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** What is measured of one library on one store. Each election has a candidate on each of three hosts. */
final class Campaigns {
    private static final int HOSTS = 3;
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(20);

    private final Library library;
    private final StoreKind.Running store;

    Campaigns(Library library, StoreKind.Running store) {
        this.library = library;
        this.store = store;
    }

    /** A term that has begun. */
    private record Lead(int host, long atNanos) {}

    private static String freshName() {
        return "bench-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    }

    /** The hosts of an application in this process, each with a connection of its own. */
    private final class Hosts implements AutoCloseable {
        final BlockingQueue<Lead> leads = new LinkedBlockingQueue<>();
        final List<Host> hosts = new ArrayList<>();
        final List<Candidate> candidates = new ArrayList<>();

        Hosts(int count) {
            for (int i = 0; i < count; i++) {
                hosts.add(library.connect(store.address(), TTL));
            }
        }

        Candidate campaign(int host, String election) throws Exception {
            Candidate candidate =
                    hosts.get(host).campaign(election, () -> leads.add(new Lead(host, System.nanoTime())));
            candidates.add(candidate);
            return candidate;
        }

        Lead awaitLead() throws InterruptedException {
            Lead lead = leads.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
            if (lead == null) {
                throw new IllegalStateException("no candidate has led for " + PATIENCE);
            }
            return lead;
        }

        @Override
        public void close() {
            CompletableFuture<?>[] closed = candidates.stream()
                    .map(candidate -> CompletableFuture.runAsync(() -> close(candidate)))
                    .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(closed).join();
            for (Host host : hosts) {
                host.close();
            }
        }

        static void close(Candidate candidate) {
            try {
                candidate.close();
            } catch (IOException failed) {
                throw new UncheckedIOException("a candidate could not leave", failed);
            }
        }
    }

    /** The leader leaves: nanoseconds until the next one leads. Then it campaigns again. */
    List<Long> handOver(int rounds) throws Exception {
        List<Long> delays = new ArrayList<>();
        try (Hosts hosts = new Hosts(HOSTS)) {
            String election = freshName();
            List<Candidate> present = new ArrayList<>();
            for (int host = 0; host < HOSTS; host++) {
                present.add(hosts.campaign(host, election));
            }
            int leader = hosts.awaitLead().host();
            for (int round = 0; round < rounds; round++) {
                Await.between(1_000, 2_000);
                Candidate leaving = present.get(leader);
                hosts.candidates.remove(leaving);
                long leftNanos = System.nanoTime();
                CompletableFuture<Void> left = CompletableFuture.runAsync(() -> Hosts.close(leaving));
                Lead next = hosts.awaitLead();
                delays.add(next.atNanos() - leftNanos);
                left.join();
                present.set(leader, hosts.campaign(leader, election));
                leader = next.host();
            }
        }
        return delays;
    }

    /** An election that is led by a process of its own, with two more candidates in this one. */
    private final class Doomed implements AutoCloseable {
        private final String election = freshName();
        private final ServerProcess leader;
        private final Hosts others = new Hosts(HOSTS - 1);
        private long killedNanos;

        Doomed(Path directory) {
            leader = ServerProcess.start(
                    election,
                    CandidateProcess.command(library, store.address(), election, TTL, false),
                    // The class path has paths relative to this directory.
                    Path.of("").toAbsolutePath(),
                    directory.resolve(election + ".log"));
        }

        void joinOthers() throws Exception {
            long startNanos = System.nanoTime();
            while (!leader.logContains(CandidateProcess.LEADS)) {
                if (!leader.isAlive() || System.nanoTime() - startNanos > PATIENCE.toNanos()) {
                    throw new IllegalStateException("the first candidate does not lead" + leader.logTail());
                }
                Pause.of(POLL);
            }
            for (int host = 0; host < HOSTS - 1; host++) {
                others.campaign(host, election);
            }
        }

        void kill() {
            if (!others.leads.isEmpty()) {
                throw new IllegalStateException("the leader was replaced while it lived" + leader.logTail());
            }
            killedNanos = System.nanoTime();
            leader.kill9();
        }

        long awaitSuccessorNanos() throws InterruptedException {
            return others.awaitLead().atNanos() - killedNanos;
        }

        @Override
        public void close() {
            leader.close();
            others.close();
        }
    }

    /** The processes of some leaders are killed with SIGKILL: nanoseconds until each has a successor. */
    List<Long> takeOver(int leaders, Path directory) throws Exception {
        List<Doomed> elections = new ArrayList<>();
        try {
            for (int i = 0; i < leaders; i++) {
                elections.add(new Doomed(directory));
            }
            for (Doomed election : elections) {
                election.joinOthers();
            }
            // All candidates know the leader by then.
            Pause.of(TTL);
            for (Doomed election : elections) {
                Await.between(0, 1_000);
                election.kill();
            }
            List<Long> delays = new ArrayList<>();
            for (Doomed election : elections) {
                delays.add(election.awaitSuccessorNanos());
            }
            return delays;
        } finally {
            for (Doomed election : elections) {
                election.close();
            }
        }
    }

    /** Requests a second to the server, while nothing happens in so many elections. */
    double idleRequests(int elections, Duration window) throws Exception {
        try (Hosts hosts = new Hosts(HOSTS)) {
            for (int i = 0; i < elections; i++) {
                String election = freshName();
                for (int host = 0; host < HOSTS; host++) {
                    hosts.campaign(host, election);
                }
            }
            for (int i = 0; i < elections; i++) {
                hosts.awaitLead();
            }
            // What is read or written only at the beginning is over.
            Pause.of(TTL.multipliedBy(2));
            long startNanos = System.nanoTime();
            long before = store.requests().count();
            Pause.of(window);
            long after = store.requests().count();
            return (after - before) * 1e9 / (System.nanoTime() - startNanos);
        }
    }
}
