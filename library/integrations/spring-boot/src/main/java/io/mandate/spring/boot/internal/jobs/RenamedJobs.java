package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns at startup if a new job seems to be a renamed version of a stored job that the application no longer has. The
 * two jobs do not share their slots, so both run in a rolling deployment, and a rollback can repeat every slot since
 * the rename. A rename is suspected if the old job has the same election and schedule, or the same name in another
 * election. A paused job is ignored, because it repeats nothing.
 */
public final class RenamedJobs {
    private static final Logger LOG = LoggerFactory.getLogger(RenamedJobs.class);

    private static final int SHOWN_MAX = 10;

    private RenamedJobs() {}

    /**
     * Looks for renamed jobs by reading the store in the background, with a single attempt. Call it before the jobs
     * start, because a job that has written its record to the store does not count as new.
     *
     * @param declared the application's jobs, for each of its elections
     */
    public static void lookFor(LeaseStore store, Map<String, List<JobDefinition>> declared) {
        if (declared.values().stream().allMatch(List::isEmpty)) {
            return;
        }
        Map<String, CompletableFuture<List<JobStatus>>> stored = declared.keySet().stream()
                .collect(Collectors.toMap(
                        election -> election,
                        election -> CompletableFuture.completedFuture(election)
                                .thenCompose(name -> Jobs.of(store, name).list())));
        stored.forEach((election, reading) -> reading.thenAccept(known -> {
            List<JobDefinition> added = declared.getOrDefault(election, List.of()).stream()
                    .filter(job -> known.stream().noneMatch(each -> isOf(each, job)))
                    .toList();
            stored.forEach((former, there) -> there.thenAccept(all -> {
                List<JobStatus> gone = gone(all, declared.getOrDefault(former, List.of()));
                added.forEach(job -> compare(election, job, former, gone));
            }));
        }));
    }

    private static boolean isOf(JobStatus status, JobDefinition job) {
        return status.name().equals(job.name());
    }

    private static List<JobStatus> gone(List<JobStatus> stored, List<JobDefinition> declared) {
        return stored.stream()
                .filter(status -> !status.paused() && declared.stream().noneMatch(job -> isOf(status, job)))
                .toList();
    }

    private static void compare(String election, JobDefinition added, String formerElection, List<JobStatus> gone) {
        boolean stays = formerElection.equals(election);
        String schedule = StoredElections.textOf(added.timing().schedule().get());
        List<String> former = gone.stream()
                .filter(status -> stays ? status.schedule().equals(schedule) : isOf(status, added))
                .map(JobStatus::name)
                .limit(SHOWN_MAX)
                .toList();
        if (former.isEmpty()) {
            return;
        }
        String name = former.size() == 1 ? former.getFirst() : "FORMER";
        LOG.warn(
                "job-may-be-renamed election={} job={} former-election={} former={} consequence=\"{}\" remedy=\"{}\"",
                LogText.word(election),
                LogText.word(added.name()),
                LogText.word(formerElection),
                LogText.word(String.join(",", former)),
                "if they are the same work, both run in a rollout, and a rollback can repeat every slot since",
                LogText.escaped(
                        "before the job first runs, " + (stays ? "set its name to " + name : "restore its election")
                                + "; afterwards, run 'mandate jobs " + formerElection + " --pause " + name
                                + "' at once, and resume that job only after a rollback"));
    }
}
