package io.mandate.election.internal.jobs.driver;

import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.partitions.plan.Members;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.partitions.plan.PlanMember;
import io.mandate.election.internal.partitions.plan.Planner;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.Watch;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells an instance which partitions of a job are its share. The instances that have the job queue up in an election
 * whose leader does nothing, and each computes the same even shares from that queue. A share only says where to
 * campaign, so instances that disagree for a moment do no harm. Confined to the loop.
 */
final class JobMembers {
    /**
     * The delay between a change of the queue and reading it, so that instances that start or stop together cause only
     * one rebalance.
     */
    private static final long SETTLE_NANOS = 200_000_000;

    private static final long RETRY_NANOS = 1_000_000_000;

    /** The poll interval in TTLs if the store has watches. A poll then only makes up for a lost notification. */
    private static final int TTLS_BETWEEN_POLLS = 5;

    private final ElectionDriver queue;
    private final Scheduler loop;
    private final int count;
    private final Consumer<List<Integer>> share;
    private final Watch watch;
    private Scheduler.@Nullable Timer nextRead;
    private boolean isReadSoon;
    private long reads;

    /** @param queue this instance's candidate in the members' election; it must not be campaigning yet */
    JobMembers(ElectionDriver queue, int count, Consumer<List<Integer>> share) {
        this.queue = queue;
        this.loop = queue.loop().scheduler();
        this.count = count;
        this.share = share;
        JobsDriver campaign = new JobsDriver(queue);
        queue.alsoClose(campaign::closeAsync);
        campaign.runInEveryTerm(term -> {});
        this.watch =
                queue.store().watch(CandidateKeys.prefix(queue.options().name()), () -> loop.execute(this::readSoon));
        readSoon();
    }

    private void readSoon() {
        if (!isReadSoon) {
            isReadSoon = true;
            readAfter(SETTLE_NANOS);
        }
    }

    private void readAfter(long nanos) {
        if (nextRead != null) {
            nextRead.cancel();
        }
        nextRead = queue.isClosed() ? null : loop.schedule(nanos, this::read);
    }

    private void read() {
        long read = ++reads;
        isReadSoon = false;
        if (queue.isClosed() || queue.loop().isStoreClosed()) {
            return;
        }
        ElectionQueue.all(queue.store(), queue.options().name())
                .whenComplete((candidates, failure) -> loop.execute(() -> {
                    if (read == reads && !queue.isClosed()) {
                        found(failure == null ? candidates : List.of());
                    }
                }));
    }

    /**
     * Computes this instance's share. If the instance is not in the queue, its share stays unchanged. That is harmless,
     * because such an instance leads no partition either.
     */
    private void found(List<Entry> candidates) {
        String own = memberOf(queue.options().candidate());
        List<PlanMember> members = candidates.stream()
                .map(candidate -> memberOf(candidate.value()))
                .distinct()
                .limit(Members.MEMBERS_MAX)
                .map(name -> new PlanMember(name, 1, Integer.MAX_VALUE, "", false))
                .toList();
        boolean isMember = members.stream().anyMatch(member -> member.name().equals(own));
        if (!isReadSoon) {
            long ttlNanos = queue.ttl().toNanos();
            long pollNanos = queue.store().guarantees().watches() ? TTLS_BETWEEN_POLLS * ttlNanos : ttlNanos / 2;
            readAfter(isMember ? pollNanos : RETRY_NANOS);
        }
        if (isMember) {
            share.accept(Planner.next(Plan.empty(count), new Members(members, new TreeMap<>()))
                    .of(own));
        }
    }

    /**
     * Returns a candidate's name for the planner, which is a hash of the job and the candidate. Without the job in the
     * hash, the same instances would get the extra partitions of every job whose partitions do not divide evenly.
     */
    private String memberOf(String candidate) {
        String both = queue.options().name() + "/" + candidate;
        return UUID.nameUUIDFromBytes(both.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Leaves the queue, so that the other instances take the share. */
    CompletableFuture<Void> closeAsync() {
        watch.close();
        if (nextRead != null) {
            nextRead.cancel();
        }
        return queue.closeAsync();
    }
}
