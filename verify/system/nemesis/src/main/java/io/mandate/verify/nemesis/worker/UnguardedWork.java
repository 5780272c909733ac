package io.mandate.verify.nemesis.worker;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import io.mandate.verify.nemesis.worker.Ledgers.Entry;
import io.mandate.verify.process.Pause;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The leader's writes to the table and the file, without a guard. Each library is asked before each write, if it can
 * be. None of the methods returns.
 */
record UnguardedWork(Ledgers ledgers, Reporter reporter) {
    private static final long NOT_LEADING = 0;
    private static final Duration POLL = Duration.ofMillis(50);

    /** Together a third of the time for which ShedLock's lock holds. */
    private static final int TURNS_PER_LOCK = 2;

    void underMandate(LeaseStore store, String scenario) throws InterruptedException {
        Election.on(store).name(scenario).join().runInEveryTerm(term -> {
            boolean valid = true;
            while (valid) {
                valid = writeBoth(term.token(), () -> GuardedWork.isValid(term));
            }
        });
        Thread.currentThread().join();
    }

    void underCurator(String servers, String scenario) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(servers.substring("zk://".length()))
                .sessionTimeoutMs((int) Worker.TTL.toMillis())
                .connectionTimeoutMs((int) Worker.TTL.toMillis())
                .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
                .build();
        client.start();
        client.blockUntilConnected();
        int sessionMillis = client.getZookeeperClient().getZooKeeper().getSessionTimeout();
        if (sessionMillis != Worker.TTL.toMillis()) {
            throw new IllegalStateException("ZooKeeper has granted a session of " + sessionMillis + " ms instead of "
                    + Worker.TTL.toMillis() + " ms, so the comparison would be unfair: change the servers' bounds");
        }
        AtomicLong term = new AtomicLong(NOT_LEADING);
        LeaderLatch latch = new LeaderLatch(client, "/" + scenario);
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                term.set(System.nanoTime());
            }

            @Override
            public void notLeader() {
                term.set(NOT_LEADING);
            }
        });
        latch.start();
        writeWhileLeading(term, latch::hasLeadership, () -> {});
    }

    /** An elector ends with its term, so another one is started. */
    void underFabric8(String server, String scenario, String instance) throws InterruptedException {
        KubernetesClient client = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder(Config.empty())
                        .withMasterUrl(server)
                        .withOauthToken("admin")
                        .withTrustCerts()
                        .build())
                .build();
        AtomicLong term = new AtomicLong(NOT_LEADING);
        LeaderElectionConfig config = new LeaderElectionConfig(
                new LeaseLock("default", scenario, instance),
                Worker.TTL,
                Worker.TTL.multipliedBy(2).dividedBy(3),
                Worker.TTL.dividedBy(7),
                new LeaderCallbacks(() -> term.set(System.nanoTime()), () -> term.set(NOT_LEADING), leader -> {}),
                true,
                scenario);
        AtomicReference<CompletableFuture<?>> campaign = new AtomicReference<>(CompletableFuture.completedFuture(0));
        writeWhileLeading(term, () -> true, () -> {
            if (Objects.requireNonNull(campaign.get()).isDone()) {
                campaign.set(client.leaderElector().withConfig(config).build().start());
            }
        });
    }

    private void writeWhileLeading(AtomicLong term, BooleanSupplier leads, Runnable campaign)
            throws InterruptedException {
        while (true) {
            long present = term.get();
            if (present == NOT_LEADING || !writeBoth(present, () -> term.get() == present && leads.getAsBoolean())) {
                campaign.run();
                Pause.of(POLL);
            }
        }
    }

    /** A task cannot ask whether it still has the lock. */
    void underShedLock(DataSource database, String scenario) {
        LockingTaskExecutor executor = new DefaultLockingTaskExecutor(
                new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                        .withJdbcTemplate(new JdbcTemplate(database))
                        .usingDbTime()
                        .build()));
        LockingTaskExecutor.Task task = () -> {
            long term = System.nanoTime();
            for (int turn = 0; turn < TURNS_PER_LOCK; turn++) {
                writeBoth(term, () -> true);
            }
        };
        while (true) {
            try {
                executor.executeWithLock(
                        task, new LockConfiguration(Instant.now(), scenario, Worker.TTL, Duration.ZERO));
            } catch (Throwable failed) { // as a scheduler does
                LoggerFactory.getLogger(UnguardedWork.class).info("a run failed: {}", failed.toString());
            }
            Pause.of(POLL.multipliedBy(4));
        }
    }

    private boolean writeBoth(long term, BooleanSupplier leads) throws InterruptedException {
        return reporter.step(Ledgers.TABLE, term, "-", leads, this::insert)
                && reporter.step(Ledgers.FILE, term, "-", leads, this::appendToFile);
    }

    private long insert(Entry entry) throws SQLException {
        try (Connection connection = ledgers.database().getConnection()) {
            return ledgers.insert(connection, Ledgers.TABLE, entry);
        }
    }

    private long appendToFile(Entry entry) throws IOException {
        try (OutputStream file = new FileOutputStream(ledgers.plainFile().toFile(), true)) {
            file.write(entry.line().getBytes(StandardCharsets.UTF_8));
        }
        return Files.readAllLines(ledgers.plainFile()).size();
    }
}
