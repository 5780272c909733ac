package io.mandate.bench.guards;

import io.mandate.bench.page.Ending;
import io.mandate.bench.page.Findings;
import io.mandate.demo.CandidateProcess;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.verify.process.Pause;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The time to a successor's first guarded write on PostgreSQL, after its leader was killed or frozen inside a guarded
 * transaction. Elections run side by side, so that the waits for their TTLs overlap. In each round every election gets
 * a new successor and loses its leader; no JVM starts between the faults and the writes.
 */
public final class FirstGuardedWrite {
    private static final int STARTING_MAX = 3;

    private final String address;
    private final Findings findings;

    private FirstGuardedWrite(String address, Findings findings) {
        this.address = address;
        this.findings = findings;
    }

    /** Half of the elections have kills, and half freezes; each gives one sample in each round. */
    public static void measure(Findings findings, int elections, int rounds, Path directory) throws Exception {
        try (DurablePostgres postgres = new DurablePostgres(directory)) {
            try (Connection connection = DriverManager.getConnection(postgres.address());
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE counter (name text PRIMARY KEY, writes bigint)");
            }
            new FirstGuardedWrite(postgres.address(), findings).measure(elections, rounds);
        }
    }

    private void measure(int elections, int rounds) throws Exception {
        List<Succession> all = new ArrayList<>();
        for (int i = 0; i < elections; i++) {
            all.add(new Succession("bench-" + i, i % 2 == 0 ? Ending.KILL : Ending.HOST_LOST));
        }
        try {
            addCandidates(all);
            for (int round = 0; round < rounds; round++) {
                for (Succession election : all) {
                    await(election.candidates.get(0), "inside");
                }
                addCandidates(all);
                pause(4_000, 5_000);
                // The order and the pauses are random, so the faults come at any phase of the renewals.
                Collections.shuffle(all);
                for (Succession election : all) {
                    pause(500, 1_000);
                    election.fault();
                }
                for (Succession election : all) {
                    election.sample();
                }
            }
        } finally {
            all.forEach(election -> election.candidates.forEach(CandidateProcess::close));
        }
    }

    private void addCandidates(List<Succession> all) throws InterruptedException {
        Collections.shuffle(all);
        List<CandidateProcess> started = new ArrayList<>();
        for (Succession election : all) {
            if (started.size() >= STARTING_MAX) {
                await(started.get(started.size() - STARTING_MAX), "joined");
            }
            CandidateProcess candidate = Jvm.start(Jvm.CLASS_PATH, StuckWriter.class, address, election.name);
            started.add(candidate);
            election.candidates.add(candidate);
        }
        for (CandidateProcess candidate : started) {
            await(candidate, "joined");
        }
    }

    /** The time of the first such step. */
    private static long await(CandidateProcess candidate, String step) throws InterruptedException {
        return Long.parseLong(
                candidate.await(0, line -> line.startsWith(step + " ")).substring(step.length() + 1));
    }

    private static void pause(long millisMin, long millisMax) {
        Pause.of(Duration.ofMillis(ThreadLocalRandom.current().nextLong(millisMin, millisMax)));
    }

    /** One election, with its own resource. */
    private final class Succession {
        private final String name;
        private final Ending ending;

        /** The leader, and then its successor. */
        private final List<CandidateProcess> candidates = new ArrayList<>();

        private long faultNanos;

        Succession(String name, Ending ending) {
            this.name = name;
            this.ending = ending;
        }

        void fault() throws Exception {
            faultNanos = System.nanoTime();
            candidates.get(0).signal(ending == Ending.KILL ? "KILL" : "STOP");
        }

        void sample() throws InterruptedException {
            CandidateProcess successor = candidates.get(1);
            // A frozen leader that still blocks its successor by then is killed, and the sample is the bound.
            long endNanos = faultNanos + 2 * TimeUnit.MILLISECONDS.toNanos(Ending.MILLIS_MAX);
            while (successor.output("committed").isEmpty() && System.nanoTime() - endNanos < 0) {
                pause(100, 200);
            }
            candidates.remove(0).close();
            long beganNanos = await(successor, "began");
            double ttls = (double) (beganNanos - faultNanos) / StuckWriter.TTL.toNanos();
            double millis = (await(successor, "committed") - beganNanos) / 1e6;
            if (ttls < 0) {
                findings.note(ending.title + ": a leader was replaced while it lived, and gave no sample.");
                return;
            }
            System.out.println(name + ", " + ending.title + ": " + ttls + " TTLs, then " + millis + " ms");
            findings.add(ending.title, "term", ttls);
            findings.add(ending.title, "commit", Math.min(millis, Ending.MILLIS_MAX));
            findings.count(
                    ending.title, "failed writes", successor.output("failed").size());
        }
    }
}
