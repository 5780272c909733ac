package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Jobs;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.MandateConfigurationException;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Fails the application's startup if a job cannot run with its declared number of partitions. */
public final class PartitionedJobs {
    /**
     * How long startup waits for the store. After that the application starts unchecked, and a job with a wrong number
     * of partitions does not run.
     */
    private static final long STORE_SECONDS_MAX = 5;

    private PartitionedJobs() {}

    /**
     * Throws if a job runs with a different number of partitions on other instances, or has done so until now. Jobs
     * without partitions are checked too, because this deployment may be a rollback from a version that had partitions.
     *
     * @param declared the application's jobs, for each of its elections
     */
    public static void requireCounts(LeaseStore store, Map<String, List<JobDefinition>> declared) {
        List<CompletableFuture<Optional<MandateConfigurationException>>> checks = new ArrayList<>();
        declared.forEach((election, jobs) -> jobs.forEach(job -> checks.add(check(store, election, job))));
        for (CompletableFuture<Optional<MandateConfigurationException>> check : checks) {
            check.join().ifPresent(refused -> {
                throw refused;
            });
        }
    }

    /**
     * Checks a job's number of partitions against the store, and returns the error if they conflict. Other failures
     * give an empty result; an invalid name, for example, is reported when the job starts.
     */
    private static CompletableFuture<Optional<MandateConfigurationException>> check(
            LeaseStore store, String election, JobDefinition job) {
        int count = job.timing().policies().partitions();
        return CompletableFuture.completedFuture(election)
                .thenCompose(name -> Jobs.of(store, name).checkPartitions(job.name(), count))
                .handle((admitted, failure) -> Optional.ofNullable(failure)
                        .map(Throwable::getCause)
                        .filter(IllegalStateException.class::isInstance)
                        .map(refused -> new MandateConfigurationException(
                                (IllegalStateException) refused,
                                "Take those steps in the console, by the actuator, or by 'mandate jobs " + election
                                        + " --pause " + job.name() + "' and --resume. Or restore the partitions of "
                                        + job.origin() + ".")))
                .completeOnTimeout(Optional.empty(), STORE_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /**
     * Refuses a partitioned job that has been injected with a bean which only the leader starts.
     *
     * @param startedByLeader the names of such beans
     * @param candidates the names of the candidates' beans, which depend on all leader-only beans merely to stop them
     *     in order
     */
    public static void requireNoLeaderBean(
            ConfigurableListableBeanFactory beans,
            String bean,
            Method job,
            Set<String> startedByLeader,
            List<String> candidates) {
        Set<String> seen = new HashSet<>(candidates);
        Deque<String> open = new ArrayDeque<>(List.of(bean));
        for (String name = open.poll(); name != null; name = open.poll()) {
            if (startedByLeader.contains(name)) {
                throw new MandateConfigurationException(
                        ClassUtils.getQualifiedMethodName(job)
                                + " has partitions on all instances, but depends on bean '" + name
                                + "', which is started only on the leader.",
                        "Move the job to a bean that does not depend on that bean, or remove the partitions.");
            } else if (seen.add(name)) {
                open.addAll(List.of(beans.getDependenciesForBean(name)));
            }
        }
    }
}
