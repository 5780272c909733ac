package io.mandate.bench.elections;

import io.mandate.bench.page.Findings;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Living leaders write to one store, which fails again and again. */
final class Endurance {
    private static final int LEADERS = 10;
    private static final Duration FAULT_PERIOD = Duration.ofSeconds(30);
    private static final long WRITE_PERIOD_MILLIS = 1_000;

    /** Ends a server, and returns when it serves again. */
    private interface Fault {
        void strike(boolean abruptly) throws Exception;
    }

    private final Findings findings;
    private final String title;
    private final long startNanos = System.nanoTime();
    private volatile String lastFault = "the start";
    private volatile long lastFaultNanos = startNanos;
    private volatile boolean over;

    private Endurance(Findings findings, String title) {
        this.findings = findings;
        this.title = title;
    }

    static void measure(Findings findings, Duration duration, Path directory) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        // Linux shares CPU time between sessions. Each node gets its own, as each process of PostgreSQL has.
        ServerBinary daemon = ServerBinary.mandate().behind(List.of("setsid"));
        try (ProcessCluster cluster = ProcessCluster.of(daemon, 3, directory).start();
                DurablePostgres postgres = new DurablePostgres(directory)) {
            Future<?> other = threads.submit(() -> new Endurance(findings, StoreKind.POSTGRESQL.title)
                    .run(postgres.address(), duration, threads, postgres::restart));
            new Endurance(findings, StoreKind.MANDATE.title)
                    .run("etcd://" + String.join(",", cluster.endpoints()), duration, threads, abruptly -> {
                        int leader = cluster.awaitLeader();
                        if (abruptly) {
                            cluster.node(leader).kill9();
                        } else {
                            cluster.node(leader).stop(Duration.ofSeconds(Await.SECONDS_MAX));
                        }
                        cluster.restart(leader);
                    });
            other.get();
        } finally {
            threads.shutdown();
        }
    }

    private void run(String address, Duration duration, ExecutorService threads, Fault fault) {
        LeaseStore rivals = Await.store(address);
        List<LivingLeader> leaders = new ArrayList<>();
        findings.count(title, "deposed leaders", 0);
        findings.count(title, "failed writes", 0);
        for (int i = 0; i < LEADERS; i++) {
            String name = "endurance-" + i;
            LeaseStore store = Await.store(address);
            LivingLeader leader = new LivingLeader(name, store, rivals, this::deposed);
            leaders.add(leader);
            threads.execute(() -> write(leader, store, "work/" + name));
        }
        long beganNanos = System.nanoTime();
        try {
            long faults = Math.max(2, duration.dividedBy(FAULT_PERIOD));
            long periodNanos = duration.toNanos() / faults;
            for (int i = 0; i < faults; i++) {
                long dueNanos = beganNanos
                        + i * periodNanos
                        + ThreadLocalRandom.current().nextLong(periodNanos / 4, periodNanos / 2);
                TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                strike(fault, i % 2 == 0);
            }
            TimeUnit.NANOSECONDS.sleep(beganNanos + duration.toNanos() - System.nanoTime());
            leaders.forEach(LivingLeader::awaitSettled);
        } catch (Exception | AssertionError failed) {
            failed.printStackTrace();
            findings.note(title + ": the run ended with a failure, which its log has.");
        }
        over = true;
        leaders.forEach(LivingLeader::finish);
        findings.add(title, "minutes", (System.nanoTime() - beganNanos) / 60e9);
    }

    private void strike(Fault fault, boolean abruptly) throws Exception {
        lastFault = abruptly ? "an abrupt stop" : "an orderly stop";
        lastFaultNanos = System.nanoTime();
        System.out.println(Instant.now() + " " + title + ": " + lastFault);
        fault.strike(abruptly);
        findings.count(title, abruptly ? "abrupt stops" : "orderly stops", 1);
        findings.add(title, "restart", (System.nanoTime() - lastFaultNanos) / 1e9);
    }

    private void deposed(String reason) {
        long nowNanos = System.nanoTime();
        findings.count(title, "deposed leaders", 1);
        findings.note(String.format(
                Locale.ROOT,
                "%s: `%s` in second %.0f, %.2f s after %s, at a load average of %.1f.",
                title,
                reason,
                (nowNanos - startNanos) / 1e9,
                (nowNanos - lastFaultNanos) / 1e9,
                lastFault,
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()));
    }

    private void write(LivingLeader leader, LeaseStore store, String key) {
        long version = 0;
        while (!over) {
            try {
                if (leader.leads()) {
                    CasResult result = Await.result(store.compareAndSet(key, version, "x".repeat(100), 0)
                            .toCompletableFuture());
                    if (result instanceof CasResult.Written written) {
                        version = written.entry().version();
                        findings.count(title, "writes", 1);
                    } else if (result instanceof CasResult.Refused refused && refused.present() != null) {
                        // The answer to an earlier write was lost.
                        version = refused.present().version();
                    }
                }
            } catch (CompletionException failed) {
                findings.count(title, "failed writes", 1);
            }
            Pause.of(Duration.ofMillis(WRITE_PERIOD_MILLIS));
        }
    }
}
