package io.mandate.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.server.FreePorts;
import io.mandate.server.LoggedLines;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.host.RaftHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restore refuses, and when its nodes begin to serve. The rule itself is tested in the keyspace. */
class RestoreTest {
    private static final long SIXTEEN_DIGITS = 1_790_000_000_000_000L;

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

    /** As 1230f2af leaves it after a restore with {@code --bump-revision}. */
    private static Keyspace at(long revision) {
        Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
        keyspace.apply(1, 1, Request.of(new RestorePlan(revision - 1, false, false)));
        keyspace.apply(1, 1, Request.of(new Command.FinishRestore(0)));
        return keyspace;
    }

    private BackupFile save(String name, Keyspace groupOne) throws IOException {
        try (Backup backup = new Backup(7, List.of(at(1).capture(), groupOne.capture()))) {
            PrivateFiles.write(directory.resolve(name), backup::writeTo);
        }
        return BackupFile.open(directory.resolve(name));
    }

    private long restore(BackupFile backup, RestorePlan restorePlan, Instant now) throws IOException {
        return Restore.fromBackup(backup, restorePlan, member("data"), read -> {}, now);
    }

    @Test
    void aClockThatIsBehindTheBackupOrYearsAheadIsRefusedUnlessTheOperatorNamesTheToken() throws IOException {
        BackupFile backup = save("backup", at(5));
        Instant behind = backup.taken().minusSeconds(60);
        assertThatThrownBy(() -> restore(backup, RestorePlan.SAFE, behind))
                .hasMessageContainingAll("before the data were written", "Set the clock", "--above-token");
        assertThatThrownBy(
                        () -> restore(backup, RestorePlan.SAFE, backup.taken().plus(Duration.ofDays(6 * 365))))
                .hasMessageContaining("days after the data were written");
        assertThat(restore(backup, RestorePlan.SAFE.above(9), behind)).isNotZero();
    }

    @Test
    void aBackupThatIsAheadOfTheClockIsRefused() throws IOException {
        BackupFile backup = save("backup", at(RevisionClock.WIDE - 1));
        assertThatThrownBy(() -> restore(backup, RestorePlan.SAFE, backup.taken()))
                .hasMessageContaining("the data have revision " + (RevisionClock.WIDE - 1));
    }

    @Test
    void aLaterBackupWithLargerTokensIsEvidence() throws IOException {
        save("later", at(SIXTEEN_DIGITS));
        Files.writeString(directory.resolve("notes"), "no backup");
        BackupFile saved = save("backup", at(5));
        BackupFile earlier = new BackupFile(saved.file(), 7, saved.taken().minusSeconds(3_600), 2, saved.digest());
        for (RestorePlan tooLow : List.of(RestorePlan.SAFE, RestorePlan.SAFE.above(9))) {
            assertThatThrownBy(() -> restore(earlier, tooLow, saved.taken()))
                    .hasMessageContainingAll("group 1", "later has revision " + SIXTEEN_DIGITS, "--above-token");
        }
        assertThat(restore(earlier, RestorePlan.SAFE.above(SIXTEEN_DIGITS), saved.taken()))
                .isNotZero();
    }

    @Test
    void aSingleMemberGetsOtherIdsEachTime() throws IOException {
        BackupFile backup = save("backup", at(5));
        ReplicaOptions one = member("one");
        Instant now = backup.taken();
        assertThat(Restore.fromBackup(backup, RestorePlan.SAFE, one, read -> {}, now))
                .isNotEqualTo(
                        Restore.fromBackup(backup, RestorePlan.SAFE, member("other"), read -> {}, now.plusMillis(1)));
    }

    @Test
    void aForcedClusterRefusesAWrongClockAndKeepsItsData() throws IOException {
        BackupFile backup = save("backup", at(5));
        ReplicaOptions member = member("data");
        long cluster = Restore.fromBackup(backup, RestorePlan.SAFE, member, read -> {});
        assertThatThrownBy(() -> Restore.forceNewCluster(member, backup.taken().minusSeconds(3_600)))
                .hasMessageContaining("before the data were written");
        try (RaftHost host = new RaftHost(member)) {
            assertThat(host.replicas().get(0).status().clusterId()).isEqualTo(cluster);
        }
    }

    @Test
    void aNodeWaitsForAPlausibleClockAndForTheRevisionsOfItsLeases() throws Exception {
        Keyspace leases = at(5);
        for (int lease = 1; lease <= 1_000; lease++) {
            leases.apply(1, 1, Request.of(new Command.LeaseGrant(lease, 60_000)));
        }
        BackupFile backup = save("backup", leases);
        ReplicaOptions member = member("data");
        Restore.fromBackup(backup, RestorePlan.SAFE, member, read -> {});
        AtomicReference<Instant> now = new AtomicReference<>(backup.taken().minusSeconds(1));
        Queue<Map.Entry<Long, Runnable>> timers = new ArrayDeque<>();
        try (RaftHost host = new RaftHost(member);
                LoggedLines logged = LoggedLines.of(RestoreFinisher.class)) {
            host.start();
            RestoreFinisher finisher = new RestoreFinisher(
                    host.replicas(), now::get, millis -> task -> timers.add(Map.entry(millis, task)));
            CompletableFuture<Void> finished = finisher.finish(0);
            assertThat(logged.all()).singleElement().asString().contains("ERROR recovery-waits", "Set the clock");

            Instant right = backup.taken().plusSeconds(1);
            now.set(right);
            timers.remove().getValue().run();
            assertThat(timers.element().getKey())
                    .as("10 microseconds for each lease")
                    .isEqualTo(11);
            assertThat(finished).isNotDone();
            timers.remove().getValue().run();
            finished.join();
            now.set(right.plusSeconds(1));
            finisher.finish(1).join();
            assertThat(host.replicas())
                    .map(replica -> replica.keyspace().revision())
                    .containsOnly(RevisionClock.INITIAL.at(ClockCheck.micros(right)));
        }
    }

    @Test
    void revisionsThatOutrunTheClockAreReportedButNotThoseOfTheRelease() {
        Instant now = Instant.parse("2026-06-01T00:00:00Z");
        long reached = RevisionClock.INITIAL.at(ClockCheck.micros(now));
        try (LoggedLines logged = LoggedLines.of(RevisionWatch.class)) {
            new RevisionWatch(() -> List.of(at(reached), at(SIXTEEN_DIGITS)), () -> now).check();
            assertThat(logged.all()).isEmpty();
            RevisionWatch watch = new RevisionWatch(() -> List.of(at(1), at(reached + 7)), () -> now);
            watch.check();
            watch.check();
            assertThat(logged.all())
                    .singleElement()
                    .asString()
                    .startsWith("WARN revisions-ahead-of-clock revisions=7 ");
        }
    }
}
