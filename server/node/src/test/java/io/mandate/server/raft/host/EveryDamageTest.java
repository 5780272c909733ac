package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.readWhileLeadersMove;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.raft.HardState;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.host.DirectoryImage.Damage;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.PeerVersions;
import io.mandate.server.raft.transport.TestTransports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.slf4j.LoggerFactory;

/**
 * A small data directory with each byte of each file flipped, and each file cut or zeroed at each length, or missing.
 * The node refuses it, has the truth, or knows what it may have lost. One of three real members has written it, and it
 * is taken twice: as a crash leaves it, and after an orderly stop.
 */
@Tag("integration")
class EveryDamageTest {
    private static final long SEED = 30;
    private static final int SAMPLE = 300;
    private static final int SEGMENT_BYTES = 2_560;
    private static final int SEGMENTS = 3;
    private static final int ROUNDS = 10;
    private static final int GROUPS = 2;
    private static final long MEMBER = 3;

    private enum Verdict {
        /** The start throws the exception after which a node asks for its repair. */
        REFUSED,
        /** The node has all that it had. */
        WHOLE,
        /** It lacks its last write, and has a durable hard state that says so. */
        POSSIBLY_TRUNCATED
    }

    /** A directory in memory, where the system has one: each case waits for several fsyncs. */
    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "mandate")
                    : Files.createTempDirectory("mandate");
        }
    }

    @TempDir(factory = InMemory.class)
    Path directory;

    private final TestTransports transports = new TestTransports();
    private final PeerNetwork nobody = transports.create(
            new PeerHello(PeerVersions.SUPPORTED, 1, MEMBER, GROUPS, new UUID(1, 1), ""),
            other -> Optional.empty(),
            Map.of());
    private final Map<String, DirectoryImage> images = new TreeMap<>();
    private TestCluster cluster;
    private ReplicaOptions member;

    @BeforeEach
    void writeTheDirectory() throws IOException {
        cluster = new TestCluster(directory, 3, GROUPS, 35, 1_000).withSegmentBytes(SEGMENT_BYTES);
        member = cluster.options(MEMBER, false);
        cluster.startAll();
        cluster.put(1, "k", "of a group without a snapshot");
        for (int round = 1; round <= ROUNDS; round++) {
            cluster.propose(0, new Command.LeaseGrant(round, 60_000));
            cluster.propose(0, AuthChange.of(AuthChange.Kind.ADD_USER, "user-" + round, ""));
            cluster.propose(
                    0, new TxnOperation.Put(Bytes.utf8("k" + round), Bytes.utf8("leased"), round, false, false, false));
            cluster.put(0, "k", "round " + round);
        }
        while (segments() < SEGMENTS) {
            cluster.put(0, "k", "filling ".repeat(10));
            readWhileLeadersMove(cluster.get(MEMBER, 0), "k");
        }
        for (String value : List.of("last but two", "last but one", "last")) {
            cluster.put(0, "k", value);
        }
        readWhileLeadersMove(cluster.get(MEMBER, 0), "k");
        readWhileLeadersMove(cluster.get(MEMBER, 1), "k");
        images.put("crashed", quietImage());
        cluster.stop(MEMBER);
        images.put("stopped", DirectoryImage.of(member.dataDirectory()));
        assertThat(images.values())
                .allSatisfy(image -> assertThat(image.names())
                        .filteredOn(name -> name.endsWith(".log"))
                        .hasSizeGreaterThanOrEqualTo(SEGMENTS));
    }

    private long segments() throws IOException {
        try (Stream<Path> files = Files.list(member.dataDirectory().resolve("log"))) {
            return files.count();
        }
    }

    /** The files of the running member, at a moment at which it has its snapshot and writes nothing. */
    private DirectoryImage quietImage() {
        return eventually(
                        "files that do not change",
                        this::imageBetweenIterations,
                        image -> image.stream()
                                .flatMap(files -> files.names().stream())
                                .anyMatch(name -> name.startsWith("snapshots")))
                .orElseThrow();
    }

    /** A write that is under way has not been acknowledged, so its loss need not be recorded. */
    private Optional<DirectoryImage> imageBetweenIterations() throws IOException {
        CompletableFuture<Void> resumed = cluster.pause(MEMBER);
        try {
            return DirectoryImage.ifStill(member.dataDirectory());
        } finally {
            resumed.complete(null);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
        transports.close();
    }

    @Test
    void aSampleOfDamageIsRefusedHarmlessOrKnown() throws IOException {
        tryDamage(SAMPLE);
    }

    @Test
    @Tag("long")
    void allDamageIsRefusedHarmlessOrKnown() throws IOException {
        tryDamage(Integer.MAX_VALUE);
    }

    private void tryDamage(int casesMax) throws IOException {
        cluster.close();
        Map<String, Map<Verdict, Integer>> counts = new TreeMap<>();
        Logger server = (Logger) LoggerFactory.getLogger("io.mandate.server");
        Level level = server.getLevel();
        server.setLevel(Level.OFF);
        try {
            for (Map.Entry<String, DirectoryImage> named : images.entrySet()) {
                DirectoryImage image = named.getValue();
                image.writeTo(member.dataDirectory());
                StoredState truth = open();
                assertThat(truth.groups()).noneMatch(group -> group.hardState().isPossiblyTruncated());
                for (Damage damage : sample(image, casesMax)) {
                    String file = named.getKey() + " " + damage.file() + " (" + image.content(damage.file()).length
                            + " bytes) ";
                    counts.computeIfAbsent(file + damage.kind(), first -> new EnumMap<>(Verdict.class))
                            .merge(verdict(image, damage, truth, file + damage), 1, Integer::sum);
                }
            }
        } finally {
            server.setLevel(level);
        }
        Map<Verdict, Integer> total = new EnumMap<>(Verdict.class);
        counts.forEach((file, verdicts) -> {
            System.out.println(file + " " + verdicts);
            verdicts.forEach((verdict, count) -> total.merge(verdict, count, Integer::sum));
        });
        System.out.println("all " + total);
        counts.keySet().removeIf(file -> !file.startsWith("stopped"));
        assertThat(counts.values())
                .as("after an orderly stop no write can be torn")
                .noneMatch(verdicts -> verdicts.containsKey(Verdict.POSSIBLY_TRUNCATED));
    }

    /** Each missing file, and so many of the other cases. */
    private static List<Damage> sample(DirectoryImage image, int casesMax) {
        List<Damage> all = new ArrayList<>(image.allDamage());
        Collections.shuffle(all, new Random(SEED));
        List<Damage> sample = new ArrayList<>();
        for (int place = 0; place < all.size(); place++) {
            if (place < casesMax || all.get(place).kind() == DirectoryImage.Kind.MISSING) {
                sample.add(all.get(place));
            }
        }
        return sample;
    }

    private StoredState open() {
        return StoredState.open(member, SEGMENT_BYTES, nobody);
    }

    private Verdict verdict(DirectoryImage image, Damage damage, StoredState truth, String name) throws IOException {
        image.with(damage).writeTo(member.dataDirectory());
        try {
            StoredState found;
            try {
                found = open();
            } catch (DamagedFileException refused) {
                Path file = member.dataDirectory().resolve(damage.file());
                assertThat(Files.exists(file) ? Files.readAllBytes(file) : null)
                        .as("the damaged file after the refusal")
                        .isEqualTo(image.after(damage).orElse(null));
                return Verdict.REFUSED;
            }
            assertThat(found.smallFiles()).isEqualTo(truth.smallFiles());
            boolean whole = true;
            for (int group = 0; group < GROUPS; group++) {
                whole &= isWhole(found.groups().get(group), truth.groups().get(group));
            }
            if (!whole) {
                assertThat(open()).as("the next start").isEqualTo(found);
            }
            return whole ? Verdict.WHOLE : Verdict.POSSIBLY_TRUNCATED;
        } catch (RuntimeException | AssertionError wrong) {
            throw new AssertionError(name + ": " + wrong, wrong);
        }
    }

    /** Fails unless the group is whole, or has a true part of its log and marks the rest as possibly lost. */
    private static boolean isWhole(StoredState.Group found, StoredState.Group truth) {
        HardState hardState = found.hardState();
        assertThat(new HardState(hardState.term(), hardState.vote())).isEqualTo(truth.hardState());
        assertThat(found.members()).isEqualTo(truth.members());
        if (found.last().equals(truth.last())) {
            assertThat(found.hash()).as("the hash of the keyspace").isEqualTo(truth.hash());
            return true;
        }
        assertThat(truth.entries()).containsAll(found.entries());
        assertThat(hardState.possiblyLost())
                .as("the doubt after the loss of %s", truth.last())
                .matches(possiblyLost -> possiblyLost.term() >= truth.last().term()
                        && possiblyLost.index() >= truth.last().index());
        return false;
    }

    /** Each kind of damage near the start of each kind of file, on a member of a running cluster. */
    @Test
    @Tag("slow")
    void theClusterRepairsEachFile() throws IOException {
        cluster.put(0, "k", "while it was down");
        for (String pattern : List.of("identity", "members", "log.*", "snapshots.*")) {
            for (DirectoryImage.Kind kind : DirectoryImage.Kind.values()) {
                DirectoryImage image = DirectoryImage.of(member.dataDirectory());
                String file = image.names().stream()
                        .filter(name -> name.matches(pattern))
                        .reduce((earlier, later) -> later)
                        .orElseThrow();
                image.with(new Damage(file, kind, 10)).writeTo(member.dataDirectory());
                cluster.startRepaired(MEMBER);
                for (int group = 0; group < GROUPS; group++) {
                    cluster.awaitVoter(MEMBER, group);
                }
                assertThat(readWhileLeadersMove(cluster.get(MEMBER, 0), "k")).isEqualTo("while it was down");
                assertThat(readWhileLeadersMove(cluster.get(MEMBER, 1), "k")).startsWith("of a group");
                assertThat(cluster.get(MEMBER).keyspace().leaseCount()).isEqualTo(ROUNDS);
                cluster.stop(MEMBER);
            }
        }
    }
}
