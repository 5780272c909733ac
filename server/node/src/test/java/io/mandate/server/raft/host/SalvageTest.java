package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.raft.HardState;
import io.mandate.raft.Position;
import io.mandate.server.LoggedLines;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.backup.Restore;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.host.DirectoryImage.Damage;
import io.mandate.server.raft.identity.NewerDisk;
import io.mandate.server.raft.identity.RefusedDisk;
import io.mandate.server.raft.identity.UntrustedDisk;
import io.mandate.server.raft.snapshot.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A forced start on the last copy of two groups. Group 0 has a snapshot, and the log has several segments. */
@Tag("integration")
class SalvageTest {
    private static final long SEED = 47;
    private static final int SAMPLE = 150;
    private static final int SEGMENT_BYTES = 2_560;
    private static final int GROUPS = 2;
    private static final int SNAPSHOT_COUNT = 20;

    /** The revision of each group: put number N has made revision N. */
    private static final List<Long> WHOLE = List.of(31L, 11L);

    private static final String KEPT = "before-force-new-cluster.1";

    @TempDir(factory = EveryDamageTest.InMemory.class)
    Path directory;

    private final LoggedLines logged = LoggedLines.of(Salvage.class);
    private final List<Map<Long, Integer>> hashes = List.of(new TreeMap<>(), new TreeMap<>());

    @SuppressWarnings("NullAway.Init") // Each test calls write() first.
    private ReplicaOptions member;

    @SuppressWarnings("NullAway.Init") // The same.
    private Path data;

    private void write(Consumer<TestCluster> afterwards) {
        try (TestCluster cluster = new TestCluster(directory, 1, GROUPS, SNAPSHOT_COUNT, 1_000)
                .withSegmentBytes(SEGMENT_BYTES)
                .startAll()) {
            member = cluster.options(1, false);
            data = member.dataDirectory();
            for (long revision = 2; revision <= WHOLE.get(0); revision++) {
                for (int group = 0; group < GROUPS && revision <= WHOLE.get(group); group++) {
                    cluster.put(group, "k", "put " + revision + " of group " + group + " ".repeat(40));
                    hashes.get(group).put(revision, hash(cluster.get(1, group).keyspace()));
                }
            }
            eventually("a snapshot", SnapshotFiles.of(member, 0)::latest, Optional::isPresent);
            afterwards.accept(cluster);
        }
    }

    private void write() {
        write(cluster -> {});
    }

    private static int hash(Keyspace keyspace) {
        return keyspace.hashKv(0).hashCode();
    }

    @AfterEach
    void stopLogging() {
        logged.close();
    }

    /** Forces a cluster, and returns what it begins with. */
    private List<Keyspace> force() throws IOException {
        Restore.forceNewCluster(member);
        List<Keyspace> groups = new ArrayList<>();
        BackupFile.open(data.resolve("before-force-new-cluster.snapshot"))
                .forEachGroup((keyspace, group) -> groups.add(keyspace));
        return groups;
    }

    private List<Long> forcedRevisions() throws IOException {
        return force().stream().map(Keyspace::revision).toList();
    }

    private static Map<String, String> contents(DirectoryImage image) {
        Map<String, String> contents = new TreeMap<>();
        image.names().forEach(name -> contents.put(name, new String(image.content(name), ISO_8859_1)));
        return contents;
    }

    private static Map<String, String> contents(Path place) throws IOException {
        return contents(DirectoryImage.of(place));
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private List<Path> files(String place) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve(place))) {
            return files.sorted().toList();
        }
    }

    private static void flip(Path file, int... offsets) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        for (int offset : offsets) {
            bytes[offset] ^= 1;
        }
        Files.write(file, bytes);
    }

    /** Damages the entry with a text, and returns its file. */
    private Path damageEntry(String text) throws IOException {
        for (Path file : files("log")) {
            int at = Files.readString(file, ISO_8859_1).lastIndexOf(text);
            if (at >= 0) {
                flip(file, at);
                return file;
            }
        }
        throw new AssertionError(text + " is not in the log");
    }

    private void assertLogged(String... parts) {
        assertThat(logged.all()).anySatisfy(line -> assertThat(line).contains(parts));
    }

    @Test
    void anyDamageLeavesATruePrefixWhoseLossIsLoggedAndTheFilesAreKept() throws IOException {
        write();
        DirectoryImage image = DirectoryImage.of(data);
        List<Damage> all = new ArrayList<>(image.allDamage());
        Collections.shuffle(all, new Random(SEED));
        all.sort(Comparator.comparing(damage -> damage.kind() != DirectoryImage.Kind.MISSING));
        int lossy = 0;
        for (Damage damage : all.subList(0, SAMPLE)) {
            delete(data);
            image.with(damage).writeTo(Files.createDirectory(data));
            int lines = logged.all().size();
            List<Keyspace> groups = force();
            List<String> said = logged.all().subList(lines, logged.all().size());
            assertThat(contents(data.resolve(KEPT))).as("%s", damage).isEqualTo(contents(image.with(damage)));
            for (int group = 0; group < GROUPS; group++) {
                long revision = groups.get(group).revision();
                if (revision > 1) {
                    assertThat(hashes.get(group)).as("%s", damage).containsEntry(revision, hash(groups.get(group)));
                }
                if (revision < WHOLE.get(group)) {
                    lossy++;
                    String line = "WARN salvaged group=" + group + " .* revision=" + revision + " lost=.*entries.*";
                    assertThat(damage.file()).as("only the log is needed").startsWith("log");
                    assertThat(said).as("%s", damage).anyMatch(text -> text.matches(line));
                }
            }
        }
        assertThat(lossy).isGreaterThan(SAMPLE / 10);
    }

    @Test
    void aFlippedBitCostsOnlyTheLaterEntriesOfItsGroup() throws IOException {
        write();
        Path file = damageEntry("put 6 of group 1");
        assertThat(forcedRevisions()).containsExactly(WHOLE.get(0), 5L);
        assertLogged("salvage-damage", file + " is unreadable from byte");
        assertLogged("salvaged group=1 last-index=5 revision=5 lost=\"entries 6 to 11, and perhaps");
    }

    @Test
    void nothingIsLostWithTheSmallFilesTheHeadsAndTheTailMarkers() throws IOException {
        write();
        Files.delete(data.resolve("members"));
        flip(data.resolve("identity"), 5);
        List<Path> segments = files("log");
        flip(segments.get(1), 0);
        flip(segments.getLast(), 64, 256);
        assertThat(forcedRevisions()).isEqualTo(WHOLE);
        assertLogged("salvage-damage", "identity is damaged");
        assertLogged("salvage-damage", "no tail marker at byte 256");
    }

    @Test
    void anOlderSnapshotStandsInForADamagedOne() throws IOException {
        write();
        Path older = files("snapshots/0").get(0);
        Path later = Files.write(older.resolveSibling("%016x".formatted(30)), new byte[100]);
        damageEntry("put 2 of group 0");
        assertThat(forcedRevisions()).isEqualTo(WHOLE);
        assertLogged("salvage-damage", later + " is damaged");
    }

    @Test
    void aMissingSegmentIsNamedWhereverItWas() throws IOException {
        write();
        DirectoryImage image = DirectoryImage.of(data);
        List<Path> segments = files("log");
        for (Path missing : segments) {
            delete(data);
            image.writeTo(Files.createDirectory(data));
            Files.delete(missing);
            force();
            assertLogged(missing.equals(segments.get(0)) ? "no file has entry 1 of group 1" : missing + " is missing");
        }
    }

    @Test
    void withoutALogTheSnapshotsAreLeftAndWithoutThoseTheStartIsRefused() throws IOException {
        write();
        delete(data.resolve("log"));
        Path snapshot = files("snapshots/0").get(0);
        flip(snapshot, 50);
        Map<String, String> before = contents(data);
        assertThatThrownBy(this::force)
                .isInstanceOf(IdentityException.class)
                .hasMessageContainingAll("has no data that can be read", "restore a backup");
        assertThat(contents(data)).isEqualTo(before);

        flip(snapshot, 50);
        List<Long> revisions = forcedRevisions();
        assertThat(revisions.get(0)).isGreaterThanOrEqualTo(SNAPSHOT_COUNT - 1);
        assertThat(revisions.get(1)).isEqualTo(1);
        assertLogged("salvaged group=1", "perhaps entries 1 and later");
    }

    @Test
    void withoutAnIdentityTheFilesTellTheNumberOfGroups() throws IOException {
        write();
        Files.delete(data.resolve("identity"));
        for (int groups : List.of(1, 3)) {
            ReplicaOptions wrong = new ReplicaOptions(
                    member.node(),
                    member.clusterId(),
                    member.memberId(),
                    member.peers(),
                    member.listenAddress(),
                    data,
                    false,
                    RaftSettings.ofGroups(groups),
                    "http",
                    null);
            assertThatThrownBy(() -> Restore.forceNewCluster(wrong)).hasMessageContaining("start with --groups 2");
        }
        assertThat(forcedRevisions()).isEqualTo(WHOLE);
    }

    @Test
    void marksAreLoggedAndSetAsideAndAnInterruptedRepairGivesItsFilesBack() throws IOException {
        write();
        UntrustedDisk.mark(data, "its hash differs");
        assertThat(RefusedDisk.mark(member, 1)).hasMessageContaining("this node with --force-new-cluster");
        assertThat(NewerDisk.mark(data, "its entry 7")).hasMessageContaining("--force-new-cluster");
        Path moved = Files.createDirectory(data.resolve("damaged.unfinished"));
        for (String name : List.of("identity", "members", "log")) {
            Files.move(data.resolve(name), moved.resolve(name));
        }
        SegmentLog.open(data.resolve("log"), SegmentLogOptions.forGroups(GROUPS, true))
                .close();
        Map<String, String> before = contents(data);
        assertThat(forcedRevisions()).isEqualTo(WHOLE);
        assertLogged("salvage-damage", "its hash differs");
        assertLogged("salvage-damage", "cluster-exists");
        assertThat(contents(data.resolve(KEPT))).isEqualTo(before);
        new RaftHost(member).close();
    }

    @Test
    void aMemberPossiblyTruncatedOrRecoveringSaysWhatItMayHaveHad() throws IOException {
        write();
        try (SegmentLog log = SegmentLog.open(data.resolve("log"), SegmentLogOptions.forGroups(GROUPS, false))) {
            log.write(new LogBatch()
                    .note(0, EntryCodec.writeHardState(new HardState(1, 1, new Position(33, 1))))
                    .note(1, EntryCodec.writeHardState(new HardState(1, 1, HardState.UNBOUNDED))));
        }
        assertThat(forcedRevisions()).isEqualTo(WHOLE);
        assertLogged("salvaged group=0", "perhaps entries 32 to 33");
        assertLogged("salvaged group=1", "perhaps entries 12 and later");
    }

    /** The leap is in the unreadable part, or behind it in a directory of a release without the file. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tokensStayAboveALeapOfTheRevisionThatIsLost(boolean hasMarks) throws IOException {
        long leap = 90_000_000_000_000L;
        write(cluster -> cluster.propose(1, new Command.RaiseRevision(leap, micros())));
        if (hasMarks) {
            delete(data.resolve("log"));
        } else {
            Files.delete(data.resolve("high-water"));
            damageEntry("put 6 of group 1");
        }
        Keyspace lost = force().get(1);
        lost.apply(1, 1, Request.of(RestorePlan.SAFE.from(micros())));
        lost.apply(1, 1, Request.of(new Command.FinishRestore(micros())));
        assertThat(lost.revision()).isGreaterThan(leap + 1);
    }

    private static long micros() {
        return Instant.now().toEpochMilli() * 1_000;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStoreWhoseAuthenticationIsLostIsRefusedAndItsDataAreOffered(boolean hasMarks) throws IOException {
        write(cluster -> Stream.of(AuthChange.Kind.ADD_USER, AuthChange.Kind.GRANT_ROLE, AuthChange.Kind.ENABLE)
                .forEach(kind -> cluster.propose(0, AuthChange.of(kind, "root", "root"))));
        if (hasMarks) {
            delete(data.resolve("log"));
        } else {
            Files.delete(data.resolve("high-water"));
            damageEntry("put 30 of group 0");
        }
        Map<String, String> before = contents(data);
        Path offered = data.resolve("salvaged.snapshot");
        assertThatThrownBy(this::force).hasMessageContainingAll("authentication was enabled", offered.toString());
        assertThat(BackupFile.open(offered).groups()).isEqualTo(GROUPS);
        Files.delete(offered);
        assertThat(contents(data)).isEqualTo(before);
    }

    @Test
    void aStoreThatHasTurnedAuthenticationOffIsNotRefused() throws IOException {
        write(cluster -> Stream.of(
                        AuthChange.Kind.ADD_USER,
                        AuthChange.Kind.GRANT_ROLE,
                        AuthChange.Kind.ENABLE,
                        AuthChange.Kind.DISABLE)
                .forEach(kind -> cluster.propose(0, AuthChange.of(kind, "root", "root"))));
        damageEntry("put 6 of group 1");
        assertThat(forcedRevisions()).containsExactly(WHOLE.get(0), 5L);
    }

    @Test
    void aCrashAfterAnyStepLosesNothingAndNeitherDoesASecondForcedStart() throws IOException {
        write();
        damageEntry("put 6 of group 1");
        DirectoryImage image = DirectoryImage.of(data);
        force();
        byte[] salvaged = Files.readAllBytes(data.resolve("before-force-new-cluster.snapshot"));
        List<String> names = List.of("identity", "members", "log", "snapshots");
        for (int steps = 0; steps <= names.size() + 2; steps++) {
            delete(data);
            image.writeTo(Files.createDirectory(data));
            Files.write(data.resolve("salvaged.snapshot"), salvaged);
            try (StoppedNode node = StoppedNode.lock(member)) {
                node.beginSettingAside();
            }
            Path unfinished = data.resolve("before-force-new-cluster.unfinished");
            for (String name : names.subList(0, Math.min(steps, names.size()))) {
                Files.move(data.resolve(name), unfinished.resolve(name));
            }
            if (steps > names.size()) {
                Files.move(unfinished, data.resolve(KEPT));
            }
            if (steps > names.size() + 1) {
                Files.move(data.resolve("salvaged.snapshot"), data.resolve("before-force-new-cluster.snapshot"));
            }
            assertThatThrownBy(() -> new RaftHost(member)).hasMessageContaining("was interrupted");
            assertThat(forcedRevisions()).containsExactly(WHOLE.get(0), 5L);
            assertThat(contents(data.resolve(KEPT))).isEqualTo(contents(image));
        }
        Restore.startsUnforced(member);
        assertThat(forcedRevisions()).containsExactly(WHOLE.get(0), 5L);
        assertThat(contents(data.resolve(KEPT))).isEqualTo(contents(image));
        assertThat(data.resolve("before-force-new-cluster.2/before-force-new-cluster.snapshot"))
                .hasBinaryContent(salvaged);
    }
}
