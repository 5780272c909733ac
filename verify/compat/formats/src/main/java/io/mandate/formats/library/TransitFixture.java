package io.mandate.formats.library;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionMove;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.MoveFollower;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import io.mandate.shedlock.MandateLockProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Writes the keys of two stores in the last step of a move of ShedLock's locks. The store in {@code source} has the
 * departure. The one in {@code target} has the arrival, and the transit that lists what is still held in the source.
 */
public final class TransitFixture {
    /** A lock whose holder still works in the source. */
    public static final String RUNNING = "running";

    /** A lock whose holder has finished before its {@code lockAtLeastFor}. The move has copied it. */
    public static final String FINISHED = "finished";

    /** The fixtures grow old, and their locks must not expire for it. */
    private static final Duration CENTURY = Duration.ofDays(36_500);

    private TransitFixture() {}

    public static ElectionMove move(LeaseStore source, LeaseStore target, ElectionRuntime runtime) {
        return Election.on(target)
                .runtime(runtime)
                .name("shedlock")
                .candidate("mover")
                .move("to-target")
                .from(source);
    }

    public static String keyOf(String lock) {
        return "shedlock/" + lock + "/lock";
    }

    /** The lock stays held for a century, even if it is unlocked. */
    public static Optional<SimpleLock> tryLock(LeaseStore store, String name) {
        return new MandateLockProvider(store).lock(new LockConfiguration(Instant.now(), name, CENTURY, CENTURY));
    }

    public static void write(Path fixture, Path scratch) throws Exception {
        try (LocalCluster sourceNode = LocalCluster.ofOne(scratch.resolve("source"));
                LocalCluster targetNode = LocalCluster.ofOne(scratch.resolve("target"));
                ElectionRuntime runtime = ElectionRuntime.create()) {
            LeaseStore source = sourceNode.store(LocalCluster.ONLY);
            var _ = tryLock(source, RUNNING).orElseThrow();
            tryLock(source, FINISHED).orElseThrow().unlock();

            ElectionMove move = move(source, targetNode.store(LocalCluster.ONLY), runtime);
            EtcdClient target = targetNode.client(LocalCluster.ONLY);
            MoveFollower follower = move.follow();
            try (follower) {
                move.run();
                eventually(
                        "the transit lists only the running lock",
                        () -> KeyDump.of(target).stream()
                                .anyMatch(key -> key.value().contains("\nheld\tshedlock%2F" + RUNNING)
                                        && !key.value().contains(FINISHED)));
            }
            save(sourceNode.client(LocalCluster.ONLY), fixture.resolve("source"));
            // Git ignores a directory named "target".
            save(target, fixture.resolve("destination"));
        }
    }

    private static void save(EtcdClient client, Path directory) throws Exception {
        KeyDump.save(client, Files.createDirectory(directory).resolve("keys.jsonl"));
    }
}
