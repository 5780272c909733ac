package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Outcome;
import io.mandate.raft.Position;
import io.mandate.server.LoggedLines;
import io.mandate.server.meter.Repairs;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.group.GroupCore;
import io.mandate.server.raft.group.RaftReplica;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose disks have lost what they acknowledged. */
@Tag("integration")
@Timeout(180)
class ForgetfulMemberTest {
    private static final List<Long> MEMBERS = List.of(1L, 2L, 3L);
    private static final long NO_SNAPSHOTS = 1_000_000;

    /** Follows a text that is to be damaged, because the log restores its last sector from a copy. */
    private static final String BEYOND_THE_SECTOR = " ".repeat(4_096);

    @TempDir
    Path directory;

    private Path dataOf(long member) {
        return directory.resolve("member-" + member);
    }

    /** Leaves out temporary files, which other threads than the loop may rename at any time. */
    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to);
        String[] names = from.toFile().list((parent, name) -> !name.endsWith(".tmp"));
        for (String name : names == null ? new String[0] : names) {
            copy(from.resolve(name), to.resolve(name));
        }
    }

    /** Copies the directory of a member that runs, as {@code kill -9} would leave it. */
    private Path imageOf(TestCluster cluster, long member) throws IOException {
        Path image = directory.resolve("image-" + member);
        CompletableFuture<Void> resumed = cluster.pause(member);
        try {
            copy(dataOf(member), image);
        } finally {
            resumed.complete(null);
        }
        return image;
    }

    private void replace(TestCluster cluster, long member, Path image) throws IOException {
        cluster.wipe(member);
        copy(image, dataOf(member));
    }

    /** Flips a bit in the last place of the log that has this text. */
    private static void damage(Path data, String text) throws IOException {
        Path segment = data.resolve("log").resolve("0000000000000001.log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf(text)] ^= 1;
        Files.write(segment, bytes);
    }

    private static long third(long one, long other) {
        return MEMBERS.stream()
                .filter(member -> member != one && member != other)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aMemberWhoseLastWriteIsDamagedAfterACrashElectsNoLeaderWithoutItHoweverOftenItStarts() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, NO_SNAPSHOTS).startAll();
                LoggedLines logged = LoggedLines.of(GroupCore.class)) {
            long leader = TestCluster.id(cluster.leader());
            long damaged = TestCluster.id(cluster.follower());
            long lagging = third(leader, damaged);
            cluster.stop(lagging);
            cluster.put(0, "k", "acknowledged" + BEYOND_THE_SECTOR);
            Path crashed = imageOf(cluster, damaged);
            cluster.stop(damaged);
            cluster.stop(leader);
            damage(crashed, "acknowledged");
            replace(cluster, damaged, crashed);

            cluster.start(damaged, false);
            cluster.stop(damaged);
            cluster.start(damaged, false);
            assertThat(logged.await("WARN log-in-doubt", 2)).hasSize(2);
            cluster.start(lagging, false);
            cluster.start(leader, false);

            for (RaftReplica replica : cluster.all()) {
                assertThat(TestCluster.readWhileLeadersMove(replica, "k"))
                        .isEqualTo("acknowledged" + BEYOND_THE_SECTOR);
            }
            logged.await("INFO log-complete-again", 1);
            assertThat(logged.all()).noneMatch(line -> line.contains("went-back"));
        }
    }

    @Test
    void aSingleNodeWhoseLastWriteIsTornStartsByItself() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 1, NO_SNAPSHOTS).startAll()) {
            cluster.put(0, "k", "whole");
            cluster.put(0, "k", "torn value" + BEYOND_THE_SECTOR);
            Path crashed = imageOf(cluster, 1);
            cluster.stop(1);
            damage(crashed, "torn value");
            replace(cluster, 1, crashed);
            assertThat(TestCluster.readWhileLeadersMove(
                            cluster.start(1, false).replicas().get(0), "k"))
                    .isEqualTo("whole");
            assertThat(cluster.host(1).repairs().count(Repairs.Kind.TORN_WRITE)).isOne();
        }
    }

    @Test
    void anOlderDiskIsNoticedAfterAllHaveRestartedAndRecoversInEveryGroup() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, 2, NO_SNAPSHOTS, 1_000).startAll();
                LoggedLines logged = LoggedLines.of(GroupCore.class)) {
            long leader = TestCluster.id(cluster.leader());
            long older = TestCluster.id(cluster.follower());
            long other = third(leader, older);
            Path image = imageOf(cluster, older);
            cluster.put(0, "k", "after the image");
            long index = cluster.leader().status().appliedIndex();
            eventually("what all have acknowledged to be known", () -> isAcknowledgedByAll(cluster, other, index));
            cluster.put(0, "k", "acknowledged");
            TestCluster.readWhileLeadersMove(cluster.get(other), "k");
            List.of(older, other, leader).forEach(cluster::stop);
            replace(cluster, older, image);
            assertThat(logged.all()).isEmpty();

            cluster.start(older, false);
            cluster.start(other, false);
            logged.await("WARN disk-went-back", 1);
            cluster.start(leader, false);

            // Only group 0 is sure to have a leader that hears of the recovery. Group 1 had no write after the image,
            // so all voters may elect the member there, which also ends the recovery.
            logged.await("WARN member-went-back group=0 member=" + older, 1);
            for (int group = 0; group < 2; group++) {
                logged.await("INFO log-complete-again group=" + group, 1);
            }
            assertThat(cluster.host(older).repairs().count(Repairs.Kind.OLDER_DISK))
                    .isPositive();
            assertThat(cluster.host(other).repairs().count(Repairs.Kind.OLDER_DISK))
                    .isZero();
            cluster.stop(other);
            cluster.put(1, "k", "counts again");
            assertThat(TestCluster.readWhileLeadersMove(cluster.get(older), "k"))
                    .isEqualTo("acknowledged");
        }
    }

    /** The members after {@link #leaveOneCopy}. None of them runs. */
    private record Roles(long whole, long damaged, long lagging, long revision) {}

    /** Only one member keeps the group's last write: another one has lost it in a crash, and the third lags. */
    private Roles leaveOneCopy(TestCluster cluster, int group) throws IOException {
        long whole = TestCluster.id(cluster.leader(group));
        long damaged = TestCluster.id(cluster.follower(group));
        long lagging = third(whole, damaged);
        cluster.stop(lagging);
        cluster.put(0, "earlier", "on two disks");
        long revision =
                cluster.put(group, "k", "acknowledged" + BEYOND_THE_SECTOR).revision();
        Path crashed = imageOf(cluster, damaged);
        cluster.stop(damaged);
        cluster.stop(whole);
        damage(crashed, "acknowledged");
        replace(cluster, damaged, crashed);
        return new Roles(whole, damaged, lagging, revision);
    }

    /** With two groups, group 0 has a majority without the member, and so could decide to replace it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aNodeThatStartsWithoutItsVolumeDoesNotCostTheOnlyCopyOfAWrite(int groups) throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, groups, NO_SNAPSHOTS, 300).startAll()) {
            Roles roles = leaveOneCopy(cluster, groups - 1);
            List<RaftHost> others =
                    List.of(cluster.start(roles.damaged(), false), cluster.start(roles.lagging(), false));
            ReplicaOptions absent = cluster.options(roles.whole(), true);
            MemberRequest join = MemberRequest.join(absent.peerUrl(absent.ownAddress()), new UUID(47, 47));
            for (CompletableFuture<Members> answer :
                    others.stream().map(host -> host.members().change(join)).toList()) {
                assertThatThrownBy(() -> TestCluster.get(answer)).hasCauseInstanceOf(ReplicationException.class);
            }

            cluster.start(roles.whole(), false);
            for (RaftReplica replica : cluster.all(groups - 1)) {
                assertThat(TestCluster.readWhileLeadersMove(replica, "k")).startsWith("acknowledged");
            }
        }
    }

    @Test
    void aVolumeWhoseNodeHasJoinedWithoutItMeanwhileJoinsAgainAndKeepsItsOldFiles() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, NO_SNAPSHOTS).startAll()) {
            cluster.put(0, "k", "acknowledged");
            cluster.stop(3);
            Path volume = Files.move(dataOf(3), directory.resolve("volume"));
            cluster.start(3, true);
            cluster.awaitVoter(3, 0);
            for (long other : List.of(1L, 2L)) {
                eventually(
                        "the old id to be gone",
                        () -> cluster.host(other).peers().isRemoved(3));
            }
            cluster.stop(3);
            replace(cluster, 3, volume);

            cluster.startRepaired(3);
            cluster.awaitVoter(3, 0);
            assertThat(TestCluster.readWhileLeadersMove(cluster.get(3), "k")).isEqualTo("acknowledged");
            assertThat(dataOf(3).resolve("damaged.1").resolve("log")).isNotEmptyDirectory();
        }
    }

    @Test
    void membersThatHaveGivenUpAnotherElectALeaderWithoutItRepeatNoRevisionAndReplaceIt()
            throws IOException, ClassNotFoundException {
        try (TestCluster cluster = new TestCluster(directory, 3, NO_SNAPSHOTS).startAll()) {
            Roles roles = leaveOneCopy(cluster, 0);
            cluster.startWithout(roles.damaged(), roles.whole());
            cluster.startWithout(roles.lagging(), roles.whole());
            assertThat(cluster.put(0, "k", "without it").revision()).isGreaterThan(roles.revision());

            try (LoggedLines logged = LoggedLines.of(Class.forName("io.mandate.server.raft.transport.PeerPort"))) {
                cluster.start(roles.whole(), false);
                eventually("its refusal", () -> logged.all().stream().anyMatch(line -> line.contains("was given up")));
            }
            cluster.stop(roles.whole());
            cluster.wipe(roles.whole());
            cluster.start(roles.whole(), true);
            cluster.awaitVoter(roles.whole(), 0);
            assertThat(TestCluster.readWhileLeadersMove(cluster.get(roles.whole()), "earlier"))
                    .isEqualTo("on two disks");
        }
    }

    /** With 300 alarms, the leap needs more than one batch. */
    @ParameterizedTest
    @CsvSource({"NO_SPACE, 1", "CORRUPT, 2", "CORRUPT, 300"})
    void noRevisionRepeatsIfAMemberIsGivenUpAndRemovedDuringAnAlarm(Alarm.Kind kind, int count) throws IOException {
        List<Alarm> alarms = LongStream.rangeClosed(1, count)
                .mapToObj(member -> new Alarm(member, kind))
                .toList();
        try (TestCluster cluster = new TestCluster(directory, 3, NO_SNAPSHOTS).startAll()) {
            for (long id : MEMBERS) {
                cluster.propose(0, new Command.PublishMember(new Member(id, "n" + id, List.of(), List.of())));
            }
            set(cluster, alarms, true);
            cluster.all().forEach(replica -> TestCluster.readWhileLeadersMove(replica, "k"));
            Map<Long, Path> images = new TreeMap<>(Map.of(1L, imageOf(cluster, 1), 2L, imageOf(cluster, 2)));
            set(cluster, alarms, false);
            long lost = cluster.put(0, "k", "on the lost disk").revision();
            MEMBERS.forEach(cluster::stop);
            for (Map.Entry<Long, Path> image : images.entrySet()) {
                replace(cluster, image.getKey(), image.getValue());
            }

            cluster.startWithout(1, 3);
            cluster.startWithout(2, 3);
            assertThat(cluster.put(0, "k", "during the alarm")).isInstanceOf(Outcome.Refused.class);
            TestCluster.readWhileLeadersMove(cluster.get(1), "k");
            assertThat(cluster.get(1).keyspace().alarms()).isEqualTo(alarms);
            TestCluster.get(cluster.host(1).members().change(MemberRequest.remove(3)));
            set(cluster, alarms, false);

            assertThat(cluster.put(0, "k", "after the alarm").revision()).isGreaterThan(lost);
        }
    }

    private static void set(TestCluster cluster, List<Alarm> alarms, boolean active) {
        alarms.forEach(alarm -> cluster.propose(0, new Command.SetAlarm(alarm, active)));
    }

    @Test
    void aMemberWithWritesThatAMajorityOnOlderDisksLacksStopsAndKeepsThem() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, NO_SNAPSHOTS).startAll()) {
            cluster.put(0, "k", "on all images");
            cluster.all().forEach(replica -> TestCluster.readWhileLeadersMove(replica, "k"));
            Map<Long, Path> images = new TreeMap<>(Map.of(1L, imageOf(cluster, 1), 2L, imageOf(cluster, 2)));
            cluster.put(0, "k", "only copy");
            long index = cluster.leader().status().appliedIndex();
            eventually("what all have acknowledged to be known", () -> isAcknowledgedByAll(cluster, 3, index));
            cluster.put(0, "later", "v");
            TestCluster.readWhileLeadersMove(cluster.get(3), "later");
            images.put(3L, imageOf(cluster, 3));
            MEMBERS.forEach(cluster::stop);
            for (Map.Entry<Long, Path> image : images.entrySet()) {
                replace(cluster, image.getKey(), image.getValue());
            }
            cluster.start(1, false);
            cluster.start(2, false);
            cluster.put(0, "k", "another history");

            assertThat(TestCluster.get(cluster.start(3, false).failure()))
                    .contains("may have the only copy of acknowledged writes", "--force-new-cluster");
            cluster.stop(3);
            assertThatThrownBy(() -> cluster.start(3, false))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("may have the only copy");
            assertThat(Files.readString(dataOf(3).resolve("log/0000000000000001.log"), StandardCharsets.ISO_8859_1))
                    .doesNotContain("another history");
        }
    }

    /** The third member is down all the time, so nothing is known to be acknowledged by all. */
    @Test
    void aMemberRemembersOverARestartWhatWasCommittedWithoutTheThirdAndKeepsIt() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, NO_SNAPSHOTS).startAll()) {
            long newest = TestCluster.id(cluster.leader());
            long older = TestCluster.id(cluster.follower());
            long lagging = third(newest, older);
            Path before = imageOf(cluster, lagging);
            cluster.stop(lagging);
            Path image = imageOf(cluster, older);
            cluster.put(0, "k", "only copy");
            long index = cluster.leader().status().appliedIndex();
            eventually("the committed index to be stored", () -> {
                cluster.put(0, "later", "v");
                return storedCommittedIndex(cluster, newest) >= index;
            });
            Path crashed = imageOf(cluster, newest);
            List.of(older, newest).forEach(cluster::stop);
            replace(cluster, lagging, before);
            replace(cluster, older, image);
            replace(cluster, newest, crashed);
            cluster.start(older, false);
            cluster.start(lagging, false);
            cluster.put(0, "k", "another history");

            assertThat(TestCluster.get(cluster.start(newest, false).failure())).contains("two histories");
        }
    }

    private static long storedCommittedIndex(TestCluster cluster, long member) {
        return EntryCodec.readCommittedIndex(cluster.host(member).note(0));
    }

    private static boolean isAcknowledgedByAll(TestCluster cluster, long member, long index) {
        RaftHost host = cluster.host(member);
        Position known =
                TestCluster.get(CompletableFuture.supplyAsync(host.group(0).core()::acknowledgedByAll, host.loop()));
        return known.index() >= index;
    }
}
