package io.mandate.election.internal.jobs.driver;

import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.origin.Origin;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.store.LeaseStore;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Refuses to start an exactly-once job whose fence belongs to another election, because the guard would refuse every
 * run. Taking over the fence would be unsafe: the job's slots are recorded in the fence's election, and the fence may
 * belong to another application's job of the same name.
 *
 * <p>A job passes if its whole election may have been renamed, because a move repairs that while the instances run. A
 * rename is ruled out if this process still joins the old election, or if the new election has run jobs that the old
 * election does not have.
 *
 * @param fence the fence of the job's resource; {@link Fence#NONE} if it is unknown
 */
public record ElectionCheck(String job, Fence fence) {
    /** How long the check waits for the store. The store is asked only if the fence belongs to another election. */
    private static final long STORE_SECONDS_MAX = 10;

    /** Work that is checked when its schedule starts. */
    public interface Checked {
        ElectionCheck check();
    }

    /**
     * Throws if the guard is sure to refuse the job in this election.
     *
     * @param isJoined tests whether this process takes part in the election with a given name
     * @throws IllegalStateException if the job must not start; the message has the remedies
     */
    public void require(LeaseStore store, String election, Predicate<String> isJoined) {
        String owner = JobKeys.withoutSpreading(fence.election(), job);
        if (fence.token() == 0 || owner.isEmpty() || owner.equals(election)) {
            return;
        }
        try {
            Optional<String> refusal = Origins.read(store)
                    .thenCompose(origins -> inherits(origins.of(election))
                            ? CompletableFuture.completedFuture(Optional.<String>empty())
                            : judge(store, election, owner, isJoined))
                    .toCompletableFuture()
                    .get(STORE_SECONDS_MAX, TimeUnit.SECONDS);
            if (refusal.isPresent()) {
                throw new IllegalStateException(refusal.get());
            }
        } catch (ExecutionException | TimeoutException unanswered) {
            // Let the job start unchecked: the guard still checks each run, and logs any refusal.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean inherits(Origin origin) {
        return new TermOrigin(0, 0, origin.since(), origin.formerElections()).inherits(fence.election(), fence.token());
    }

    private CompletableFuture<Optional<String>> judge(
            LeaseStore store, String election, String owner, Predicate<String> isJoined) {
        if (isJoined.test(owner)) {
            return CompletableFuture.completedFuture(Optional.of(refusal(election, owner)));
        }
        return jobs(store, owner).thenCombine(jobs(store, election), (there, here) -> {
            boolean runsOthers = here.entrySet().stream()
                    .anyMatch(other -> !there.containsKey(other.getKey())
                            && other.getValue().totals().lastSuccess().isPresent());
            if (!there.containsKey(job) || !runsOthers) {
                return Optional.empty();
            }
            return Optional.of(refusal(election, owner) + merger(election, owner, there.keySet()));
        });
    }

    private static CompletableFuture<Map<String, JobRecord>> jobs(LeaseStore store, String election) {
        return new JobAdmin(store, election, Instant::now).records();
    }

    private String refusal(String election, String owner) {
        return "job '" + job + "' cannot commit in election '" + election + "', because it has committed in election '"
                + owner + "': start it there. To give it an election of its own, spread it there with a move: in"
                + " Spring Boot by spread = true on the job, mandate.move.name=ANY and mandate.move.spread=true, and"
                + " otherwise by ElectionMove.spread(true) and ScheduleBuilder.spread(true). A rollback needs a move"
                + " too. If the job in '" + owner
                + "' is another application's, give this one another name";
    }

    /**
     * Returns the advice to merge the fence's election into this election. It is empty if the fence's election has
     * other jobs, because the merge is a move, which closes that election.
     */
    private String merger(String election, String owner, Set<String> itsJobs) {
        return itsJobs.equals(Set.of(job))
                ? ". If nothing else uses '" + owner + "', you can instead merge it into '" + election
                        + "' for good, by 'mandate move " + election + " --former-name " + owner
                        + " --name ANY --store URL' or ElectionMove.formerName"
                : "";
    }
}
