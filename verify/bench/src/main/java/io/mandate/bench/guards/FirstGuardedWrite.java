package io.mandate.bench.guards;

import io.mandate.bench.page.Ending;
import io.mandate.bench.page.Findings;
import io.mandate.bench.page.TakeOver;
import io.mandate.demo.CandidateProcess;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.verify.process.Pause;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The time to a successor's first guarded write, after its leader was killed or frozen inside a guarded transaction.
 * The elections of a setting run side by side, so that the waits for their TTLs overlap. In each round every election
 * gets a new successor and loses its leader; no JVM starts between the faults and the writes.
 */
public final class FirstGuardedWrite {
    private static final int ELECTIONS = 4;
    private static final int STARTING_MAX = 2;

    private final String postgres;
    private final String mySql;
    private final Class<?> onShedLock;
    private final Findings findings;

    private FirstGuardedWrite(String postgres, String mySql, Class<?> onShedLock, Findings findings) {
        this.postgres = postgres;
        this.mySql = mySql;
        this.onShedLock = onShedLock;
        this.findings = findings;
    }

    /**
     * Each round gives two samples of a kill and of a freeze. The settings that are only there for comparison get a
     * third of the rounds.
     *
     * @param onShedLock takes the place of {@link StuckWriter} for ShedLock
     */
    public static void measure(Findings findings, int rounds, Class<?> onShedLock, Path directory) throws Exception {
        try (DurablePostgres postgres = new DurablePostgres(directory)) {
            new FirstGuardedWrite(postgres.address(), MySqlProcess.startMySql(), onShedLock, findings).measure(rounds);
        }
    }

    private void measure(int rounds) throws Exception {
        for (TakeOver setting : TakeOver.values()) {
            boolean isShort = setting == TakeOver.SHORT || setting == TakeOver.SHORT_ON_MYSQL;
            measure(setting, isShort ? rounds : Math.max(1, rounds / 3));
        }
    }

    private void measure(TakeOver setting, int rounds) throws Exception {
        List<Succession> all = new ArrayList<>();
        for (int i = 0; i < ELECTIONS; i++) {
            all.add(new Succession(setting + "-" + i, i % 2 == 0 ? Ending.KILL : Ending.HOST_LOST, setting));
            all.get(i).createRow();
        }
        try {
            addCandidates(all);
            for (int round = 0; round < rounds; round++) {
                for (Succession election : all) {
                    await(election.candidates.get(0), "inside");
                }
                addCandidates(all);
                pause(3_000, 4_000);
                // The order and the pauses are random, so the faults come at any phase of the renewals.
                Collections.shuffle(all);
                for (Succession election : all) {
                    pause(400, 800);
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
            CandidateProcess candidate = election.start();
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
        private final TakeOver setting;

        /** The leader, and then its successor. */
        private final List<CandidateProcess> candidates = new ArrayList<>();

        private long faultNanos;

        Succession(String name, Ending ending, TakeOver setting) {
            this.name = name;
            this.ending = ending;
            this.setting = setting;
        }

        private String address() {
            return setting == TakeOver.SHORT_ON_MYSQL ? mySql : postgres;
        }

        void createRow() throws SQLException {
            try (Connection connection = DriverManager.getConnection(address());
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE IF NOT EXISTS counter (name varchar(40) PRIMARY KEY, writes bigint)");
                statement.execute("INSERT INTO counter VALUES ('" + name + "', 0)");
            }
        }

        CandidateProcess start() {
            return Jvm.start(
                    Jvm.CLASS_PATH,
                    setting == TakeOver.SHEDLOCK ? onShedLock : StuckWriter.class,
                    address(),
                    name,
                    Long.toString(setting.ttlMillis),
                    setting == TakeOver.EARLY ? "150" : "0");
        }

        void fault() throws Exception {
            faultNanos = System.nanoTime();
            candidates.get(0).signal(ending == Ending.KILL ? "KILL" : "STOP");
        }

        void sample() throws InterruptedException {
            CandidateProcess successor = candidates.get(1);
            // A frozen leader that still blocks its successor by then is killed, and the sample is the bound.
            long endNanos = faultNanos + TimeUnit.MILLISECONDS.toNanos(TakeOver.MILLIS_MAX);
            while (successor.output("committed").isEmpty() && System.nanoTime() - endNanos < 0) {
                pause(100, 200);
            }
            candidates.remove(0).close();
            String subject = setting.title + ", " + ending.title;
            double termMillis = (await(successor, "began") - faultNanos) / 1e6;
            double commitMillis = (await(successor, "committed") - faultNanos) / 1e6;
            if (termMillis < 0) {
                findings.add(subject, "deposed", termMillis);
                return;
            }
            System.out.println(name + ", " + subject + ": " + termMillis + " ms, committed after " + commitMillis);
            findings.add(subject, "term", termMillis);
            findings.add(subject, "commit", Math.min(commitMillis, TakeOver.MILLIS_MAX));
            findings.count(subject, "failed writes", successor.output("failed").size());
        }
    }
}
