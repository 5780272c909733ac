package io.mandate.server.backup;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.FreePorts;
import io.mandate.server.LoggedLines;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.host.RaftHost;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupTest {
    @TempDir
    private Path directory;

    private ReplicaOptions member(String data) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one());
        return new ReplicaOptions(
                "only",
                7,
                1,
                Map.of(1L, address),
                address,
                directory.resolve(data),
                false,
                RaftSettings.ofGroups(2),
                "http",
                null);
    }

    private static Request put() {
        return Request.of(TxnOperation.Put.of(Bytes.utf8("k"), Bytes.utf8("v")));
    }

    private Path save() throws IOException {
        Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
        keyspace.apply(1, 1, put());
        Keyspace users = new Keyspace(KeyspaceLimits.DEFAULT);
        Stream.of(AuthChange.Kind.ADD_USER, AuthChange.Kind.GRANT_ROLE, AuthChange.Kind.ENABLE)
                .forEach(kind -> users.apply(1, 1, Request.of(AuthChange.of(kind, "root", "root"))));
        try (Backup backup = new Backup(7, List.of(users.capture(), keyspace.capture()))) {
            PrivateFiles.write(directory.resolve("backup"), backup::writeTo);
        }
        return directory.resolve("backup");
    }

    @Test
    void everyDamagedAndEveryMissingByteIsNoticed() throws IOException {
        Path file = save();
        byte[] whole = Files.readAllBytes(file);
        for (int i = 0; i < whole.length; i++) {
            byte[] damaged = whole.clone();
            damaged[i] ^= 1;
            for (byte[] content : List.of(damaged, Arrays.copyOf(whole, i))) {
                Files.write(file, content);
                assertThatThrownBy(() -> BackupFile.open(file))
                        .hasMessageMatching(".*(is no snapshot|checksum is wrong).*");
            }
        }
    }

    @Test
    void anInterruptedRestoreIsNoNodeAndCanBeRepeatedButAFinishedOneIsKept() throws IOException {
        BackupFile backup = BackupFile.open(save());
        ReplicaOptions member = member("data");
        byte[] whole = Files.readAllBytes(backup.file());
        Files.write(backup.file(), Arrays.copyOf(whole, 100));
        assertThatThrownBy(() -> Restore.fromBackup(backup, RestorePlan.SAFE, member, read -> {}))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> new RaftHost(member)).hasMessageContaining("was interrupted");
        assertThatThrownBy(() -> Restore.forceNewCluster(member)).hasMessageContaining("nothing to force");

        Files.write(backup.file(), whole);
        long cluster = Restore.fromBackup(backup, RestorePlan.SAFE, member, read -> {});
        assertThatThrownBy(() -> Restore.fromBackup(backup, RestorePlan.SAFE, member, read -> {}))
                .hasMessageContaining("is not empty");
        assertThat(Restore.fromBackup(backup, new RestorePlan(0, false, false), member("other"), read -> {}))
                .isNotIn(cluster, 7L);
        try (RaftHost host = new RaftHost(member)) {
            host.start();
            assertThat(host.replicas())
                    .map(replica -> replica.keyspace().revision())
                    .containsExactly(1L, 2L);
            assertThat(host.replicas())
                    .map(replica -> replica.keyspace().authFence())
                    .containsOnly(host.replicas().get(0).keyspace().auth().version());
            assertThatThrownBy(() -> Restore.forceNewCluster(member)).hasMessageContaining("in use");
        }
        assertThatThrownBy(() -> Restore.forceNewCluster(member("typo"))).hasMessageContaining("has no data");
    }

    @Test
    void ownFilesAreKeptByNumberAndAgeAndANewStoreSavesNone() throws IOException {
        Path files = Files.createDirectory(directory.resolve("backups"));
        String foreign = "19700101T000000Z-2.snapshot";
        Files.createFile(files.resolve(foreign));
        Files.createFile(files.resolve("19700101T000000Z-1.snapshot.42.part"));
        try (RaftHost host = new RaftHost(member("data"));
                ScheduledBackups backups = new ScheduledBackups(
                        new BackupSchedule(files, Duration.ofHours(1), 2, Duration.ofSeconds(10)),
                        host.replicas(),
                        new TextMetrics())) {
            host.start();
            assertThat(backups.save(Instant.EPOCH)).isFalse();
            host.replicas().get(1).propose(put()).join();
            for (int second = 1; second <= 3; second++) {
                backups.save(Instant.ofEpochSecond(second));
            }
            assertThat(files.toFile().list())
                    .containsOnly(foreign, "19700101T000002Z-1.snapshot", "19700101T000003Z-1.snapshot");
            backups.save(Instant.ofEpochSecond(59));
            assertThat(files.toFile().list()).containsOnly(foreign, "19700101T000059Z-1.snapshot");
        }
    }

    @Test
    void aClockThatJumpsAheadCostsOnlyTheOldestBackup() throws IOException {
        assertThat(daysKept(100, Duration.ofDays(3), 1, 2, 3, 25)).containsExactly(2, 3, 25);
    }

    @Test
    void backupsFromBeforeAJumpStillExpire() throws IOException {
        assertThat(daysKept(100, Duration.ofDays(3), 1, 2, 3, 25, 26, 27)).containsExactly(25, 26, 27);
    }

    @Test
    void backupsDatedInTheFutureDoNotPushOutLaterOnes() throws IOException {
        assertThat(daysKept(3, Duration.ZERO, 25, 26, 27, 4, 5)).containsExactly(4, 5, 27);
    }

    @Test
    void backupsDatedInTheFutureExpireOneByOne() throws IOException {
        assertThat(daysKept(100, Duration.ofDays(3), 25, 26, 27, 4)).containsExactly(4, 26, 27);
    }

    /** Saves daily backups while the clock shows these days of one month. */
    private List<Integer> daysKept(int filesMax, Duration ageMax, int... days) throws IOException {
        Path files = directory.resolve("backups");
        BackupSchedule daily = new BackupSchedule(files, Duration.ofDays(1), filesMax, ageMax);
        try (RaftHost host = new RaftHost(member("data"));
                ScheduledBackups backups = new ScheduledBackups(daily, host.replicas(), new TextMetrics())) {
            host.start();
            host.replicas().get(0).propose(put()).join();
            for (int day : days) {
                backups.save(Instant.EPOCH.plus(Duration.ofDays(day - 1)));
            }
        }
        try (Stream<Path> kept = Files.list(files)) {
            return kept.map(file ->
                            Integer.valueOf(file.getFileName().toString().substring(6, 8)))
                    .sorted()
                    .toList();
        }
    }

    /** It would silence the alert on missing backups, and each restart would put off the next one. */
    @Test
    void aBackupDatedInTheFutureIsNotTheLastSuccess() throws IOException {
        Path files = Files.createDirectory(directory.resolve("backups"));
        Files.createFile(files.resolve("19700101T000042Z-1.snapshot"));
        Files.createFile(files.resolve("29990101T000000Z-1.snapshot"));
        TextMetrics metrics = new TextMetrics();
        BackupSchedule hourly = new BackupSchedule(files, Duration.ofHours(1), 2, Duration.ZERO);
        try (RaftHost host = new RaftHost(member("data"))) {
            new ScheduledBackups(hourly, host.replicas(), metrics).close();
        }

        assertThat(metrics.text()).contains("mandate_backup_last_success_timestamp_seconds 42");
    }

    @Test
    void aNegativeAgeIsNamedInItsRefusal() {
        assertThatThrownBy(() -> new BackupSchedule(directory, Duration.ofHours(1), 5, Duration.ofDays(-1)))
                .hasMessageContainingAll("age", "PT-24H");
    }

    @Test
    @Tag("integration")
    void aDirectoryThatHangsLosesItsPinIsReportedAndGetsBackupsWhenItIsBack() throws IOException {
        Path files = directory.resolve("backups");
        CompletableFuture<Void> back = new CompletableFuture<>();
        AtomicInteger writes = new AtomicInteger();
        ScheduledBackups.Disk hanging = (file, content) -> PrivateFiles.write(
                file,
                out -> content.writeTo(new FilterOutputStream(out) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        writes.incrementAndGet();
                        back.join();
                        out.write(bytes, offset, length);
                    }
                }));
        TextMetrics metrics = new TextMetrics();
        ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();
        try (RaftHost host = new RaftHost(member("data"));
                LoggedLines lines = LoggedLines.of(ScheduledBackups.class, BackupProgress.class);
                ScheduledBackups backups = new ScheduledBackups(
                        new BackupSchedule(files, Duration.ofHours(1), 2, Duration.ZERO),
                        host.replicas(),
                        metrics,
                        hanging)) {
            host.start();
            Replica replica = host.replicas().get(0);
            replica.propose(Request.of(TxnOperation.Put.of(Bytes.utf8("k"), Bytes.owning(new byte[1 << 20]))))
                    .join();
            host.replicas().get(1).propose(put()).join();
            backups.start(observer);
            eventually("a write that hangs", () -> writes.get() == 1);
            long revision = replica.propose(put()).join().revision();
            replica.propose(Request.of(new Command.Compact(revision))).join();

            eventually("the removal of history", () -> replica.keyspace().trimmedRevision() == revision);
            assertThat(host.replicas()).noneMatch(group -> group.keyspace().isPinned());
            assertThat(lines.await("WARN backup-stalled", 1).get(0)).contains(files.toString(), "operation=write");
            assertThat(metrics.text()).containsPattern("mandate_backup_stalled_seconds [1-9]");

            back.complete(null);
            lines.await("INFO backup-saved", 1);
            assertThat(lines.await("ERROR scheduled-backup-failed", 1).get(0)).contains("no progress");
            try (Stream<Path> saved = Files.list(files)) {
                assertThat(BackupFile.open(saved.findAny().orElseThrow()).groups())
                        .isEqualTo(2);
            }
        } finally {
            back.complete(null);
            observer.shutdownNow();
        }
    }

    @Test
    void aDirectoryThatIsAwayAtTheStartGetsBackupsOnceItIsBack() throws IOException {
        Path share = Files.createFile(directory.resolve("share"));
        BackupSchedule schedule = new BackupSchedule(share.resolve("store"), Duration.ofHours(1), 2, Duration.ZERO);
        try (RaftHost host = new RaftHost(member("data"));
                LoggedLines lines = LoggedLines.of(ScheduledBackups.class);
                ScheduledBackups backups = new ScheduledBackups(schedule, host.replicas(), new TextMetrics())) {
            host.start();
            host.replicas().get(0).propose(put()).join();
            assertThat(lines.await("WARN snapshot-dir-unusable", 1).get(0)).contains(share.toString());
            assertThatThrownBy(() -> backups.save(Instant.now())).isInstanceOf(IOException.class);

            Files.delete(share);
            assertThat(backups.save(Instant.now())).isTrue();

            Files.move(share, directory.resolve("unmounted"));
            assertThatThrownBy(() -> backups.save(Instant.now())).isInstanceOf(IOException.class);
        }
    }

    /** An interrupt closes the file that the thread uses, and so waits for the call that hangs. */
    @Test
    void aNodeThatStopsDoesNotInterruptABackup() throws IOException {
        CompletableFuture<Void> began = new CompletableFuture<>();
        CompletableFuture<Void> back = new CompletableFuture<>();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        ScheduledBackups.Disk hanging = (file, content) -> {
            began.complete(null);
            back.join();
            interrupted.complete(Thread.currentThread().isInterrupted());
            throw new IOException("stale file handle");
        };
        BackupSchedule schedule =
                new BackupSchedule(directory.resolve("backups"), Duration.ofSeconds(1), 2, Duration.ZERO);
        ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();
        try (RaftHost host = new RaftHost(member("data"));
                ScheduledBackups backups =
                        new ScheduledBackups(schedule, host.replicas(), new TextMetrics(), hanging)) {
            host.start();
            host.replicas().get(0).propose(put()).join();
            backups.start(observer);
            eventually("a backup", began::isDone);
        } finally {
            back.complete(null);
            observer.shutdownNow();
        }
        assertThat(interrupted.join()).isFalse();
    }
}
