package io.mandate.formats.library;

import static io.mandate.formats.library.JobsFixture.ELECTION;
import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionMove;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.MoveFollower;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the keys of a store to which an election has moved with its {@link #JOB}, which has run once. The mover has
 * stopped while it searched the source for held locks, so the transit counts all names as held, and lists the election
 * as handed over.
 */
public final class HandOverFixture {
    public static final String JOB = "moved";

    private HandOverFixture() {}

    public static void write(Path fixture, Path scratch) throws Exception {
        try (LocalCluster sourceNode = LocalCluster.ofOne(scratch.resolve("source"));
                LocalCluster targetNode = LocalCluster.ofOne(scratch.resolve("target"));
                ElectionRuntime runtime = ElectionRuntime.create()) {
            LeaseStore source = sourceNode.store(LocalCluster.ONLY);
            try (Election leader = JobsFixture.candidate(source, runtime, "leader", 1)) {
                JobsFixture.job(leader, JOB).startRuns(run -> {});
                JobsFixture.await(leader.jobs(), JOB, job -> job.runs() == 1);
            }

            ElectionMove move = Election.on(targetNode.store(LocalCluster.ONLY))
                    .runtime(runtime)
                    .name(ELECTION)
                    .candidate("mover")
                    .move("to-target")
                    .from(withEndlessScans(source));
            EtcdClient target = targetNode.client(LocalCluster.ONLY);
            MoveFollower follower = move.follow();
            try (follower) {
                CompletableFuture<Boolean> moved = move.runAsync();
                eventually(
                        "the arrival is recorded",
                        () -> KeyDump.of(target).stream()
                                .anyMatch(key -> key.value().contains("\narrival\t")));
                KeyDump.save(target, fixture.resolve("keys.jsonl"));
                moved.cancel(false);
            }
        }
    }

    private static LeaseStore withEndlessScans(LeaseStore store) {
        Class<?>[] types = {LeaseStore.class};
        return (LeaseStore) Proxy.newProxyInstance(
                LeaseStore.class.getClassLoader(), types, (proxy, method, arguments) -> switch (method.getName()) {
                    case "scan" -> new CompletableFuture<>();
                    case "equals" -> proxy == arguments[0];
                    default -> method.invoke(store, arguments);
                });
    }
}
