package io.mandate.bench.elections;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.bench.page.Ending;
import io.mandate.bench.page.Findings;
import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The time without a leader, for one library on one store. Elections are prepared in batches, so that no JVM starts
 * during a measurement, and the waits for their TTLs overlap.
 */
final class Leaderless {
    private static final Duration TTL = Duration.ofSeconds(10);

    private static final int BATCH = 18;
    private static final int STARTING_MAX = 3;

    private final Library library;
    private final String address;
    private final Path directory;

    Leaderless(Library library, String address, Path directory) {
        this.library = library;
        this.address = address;
        this.directory = directory;
    }

    /** @param each the number of leaders for each ending */
    void measure(Findings findings, String subject, int each) throws Exception {
        warmUp();
        List<Ending> endings = new ArrayList<>();
        for (Ending ending : List.of(Ending.HOST_LOST, Ending.CRASH, Ending.KILL, Ending.ORDERLY)) {
            endings.addAll(Collections.nCopies(each, ending));
        }
        for (int first = 0; first < endings.size(); first += BATCH) {
            List<Trial> trials = prepare(endings.subList(first, Math.min(endings.size(), first + BATCH)));
            for (Trial trial : trials) {
                trial.end();
            }
            trials.forEach(trial -> trial.record(findings, subject));
            trials.forEach(trial -> trial.leader.close());
            trials.stream()
                    .map(trial -> CompletableFuture.runAsync(trial::leave))
                    .toList()
                    .forEach(Await::result);
        }
    }

    /** One term loads the classes, and creates the library's table. */
    private void warmUp() throws Exception {
        CompletableFuture<Boolean> led = new CompletableFuture<>();
        try (Host host = library.connect(address, TTL)) {
            Host.Candidate candidate = host.campaign("bench-" + UUID.randomUUID(), () -> led.complete(true));
            Await.result(led);
            candidate.close();
        }
    }

    private List<Trial> prepare(List<Ending> endings) throws Exception {
        List<Trial> trials = new ArrayList<>();
        for (int i = 0; i < endings.size() + STARTING_MAX; i++) {
            if (i >= STARTING_MAX) {
                trials.get(i - STARTING_MAX).addSuccessor();
            }
            if (i < endings.size()) {
                trials.add(new Trial(endings.get(i)));
            }
        }
        Await.between(2_500, 3_500);
        // Otherwise leaders of one ending would be of the same age, and so equally far from their last renewal.
        Collections.shuffle(trials);
        return trials;
    }

    /** An election that a JVM of its own leads, with a successor in this one. */
    private final class Trial {
        private final String election = "bench-" + UUID.randomUUID();
        private final Host host = library.connect(address, TTL);
        private final CompletableFuture<Long> succeededNanos = new CompletableFuture<>();
        private final Ending ending;
        private final ServerProcess leader;
        private Host.Candidate successor = () -> {};
        private long endedNanos;

        Trial(Ending ending) {
            this.ending = ending;
            this.leader = ServerProcess.start(
                    election,
                    CandidateProcess.command(library, address, election, TTL, ending == Ending.CRASH),
                    directory,
                    directory.resolve(election + ".log"));
        }

        void addSuccessor() throws Exception {
            eventually("a term in " + leader.logFile(), () -> leader.logContains(CandidateProcess.LEADS));
            successor = host.campaign(election, () -> succeededNanos.complete(System.nanoTime()));
            host.awaitCandidates(election, 2);
        }

        void end() throws IOException {
            endedNanos = System.nanoTime();
            switch (ending) {
                case KILL -> leader.kill9();
                case HOST_LOST -> leader.suspend();
                case CRASH -> Files.createFile(directory.resolve(election));
                case ORDERLY -> leader.terminate();
            }
            succeededNanos.completeOnTimeout(
                    endedNanos + TimeUnit.MILLISECONDS.toNanos(Ending.MILLIS_MAX),
                    Ending.MILLIS_MAX,
                    TimeUnit.MILLISECONDS);
            Await.between(300, 400);
        }

        void record(Findings findings, String subject) {
            double millis = (succeededNanos.join() - endedNanos) / 1e6;
            if (millis < 0) {
                findings.note(subject + ": a leader was replaced while it lived, and gave no sample.");
            } else {
                System.out.println(subject + ", " + ending.title + ": " + millis + " ms in " + election);
                findings.add(subject, ending.title, millis);
            }
        }

        void leave() {
            try (host) {
                successor.close();
            } catch (IOException | CompletionException failed) {
                System.err.println("the successor could not leave " + election + ": " + failed);
            }
        }
    }
}
