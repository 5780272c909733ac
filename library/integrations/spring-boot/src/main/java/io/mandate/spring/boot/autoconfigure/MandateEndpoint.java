package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.Election;
import io.mandate.election.Jobs;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.NumberedRun;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.internal.jdbc.GuardReports;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * The actuator endpoint {@code mandate}, which reports leaders and the status of jobs, requests hand-overs, and manages
 * jobs.
 */
@Endpoint(id = "mandate", defaultAccess = Access.READ_ONLY)
public final class MandateEndpoint {
    private final LeaseStore store;
    private final ApplicationCandidates candidates;
    private final GuardReports guards;

    MandateEndpoint(LeaseStore store, ApplicationCandidates candidates, GuardReports guards) {
        this.guards = guards;
        this.store = store;
        this.candidates = candidates;
    }

    /**
     * Returns the name of the store, and the state, leader and jobs of each election. If the store does not answer, the
     * result contains only what this instance knows locally.
     */
    @ReadOperation
    public Map<String, Object> elections() {
        Map<String, Object> elections = new TreeMap<>();
        candidates
                .all()
                .forEach(candidate -> candidate
                        .election()
                        .ifPresent(
                                election -> elections.put(election.name(), describe(election, candidate.schedules()))));
        Map<String, Object> report =
                new TreeMap<>(Map.of("store", store.guarantees().store(), "elections", elections));
        Map<String, Object> locked = guards.describeSchedulerLocks();
        if (!locked.isEmpty()) {
            report.put("schedulerLocks", locked);
        }
        return report;
    }

    private Map<String, Object> describe(Election election, List<LeaderSchedule> schedules) {
        Map<String, Object> report = new ConcurrentSkipListMap<>();
        report.put("candidate", election.candidate());
        report.put("state", election.health().state().name());
        Optional.of(election.health().refusal())
                .filter(refusal -> !refusal.isEmpty())
                .ifPresent(refusal -> report.put("refusal", refusal));
        Map<String, Map<String, Object>> jobs = new ConcurrentSkipListMap<>();
        schedules.forEach(schedule -> jobs.put(schedule.name(), describe(schedule.health())));
        jobs.forEach((name, job) -> guards.describe(election.name(), name).ifPresent(guard -> job.put("guard", guard)));
        report.put("jobs", jobs);
        CompletableFuture<Void> stored = election.jobs().listWithPartitions().thenCompose(all -> {
            Map<String, Map<String, Object>> listed = new TreeMap<>();
            all.forEach((job, partitions) -> {
                Map<String, Object> shown =
                        jobs.computeIfAbsent(job.name(), elsewhere -> new ConcurrentSkipListMap<>());
                shown.putAll(JobDescriptions.describe(job));
                if (!partitions.isEmpty()) {
                    shown.put(
                            "partitions",
                            partitions.stream().map(JobDescriptions::describe).toList());
                }
                listed.put(job.name(), shown);
            });
            return JobDescriptions.addProgress(election.jobs(), listed);
        });
        StoreHealth.await(
                election.leader()
                        .thenAccept(first -> first.ifPresent(leader -> {
                            report.put("leader", leader.candidate());
                            report.put("token", leader.token());
                            // Add the token as text too, because JavaScript and jq 1.6 round numbers above 2^53, and
                            // tokens from a Kubernetes store are that large.
                            report.put("tokenString", Long.toString(leader.token()));
                        }))
                        .runAfterBoth(stored, () -> {}),
                report);
        return report;
    }

    private static Map<String, Object> describe(ScheduleHealth job) {
        return new ConcurrentSkipListMap<>(
                Map.of("state", job.state().name(), "waitsFor", job.waitsFor(), "runFailure", job.runFailure()));
    }

    /**
     * Returns the {@linkplain Jobs#history history} of a job under the key {@code runs}, the latest run first.
     *
     * @param action {@code history}
     */
    @ReadOperation
    public Map<String, Object> history(@Selector String action, String election, String job) {
        if (!action.equals("history")) {
            throw invalid("'" + action + "' cannot be read: GET history, or POST an action such as run");
        }
        List<NumberedRun> runs = await(() -> candidate(election).jobs().history(job));
        return Map.of("runs", runs.stream().map(JobDescriptions::describe).toList());
    }

    /**
     * Makes this instance hand the election over, and campaign again behind the other candidates. Requires
     * {@code management.endpoint.mandate.access=unrestricted}.
     */
    @WriteOperation
    public void resign(String election) {
        candidate(election).resign();
    }

    /**
     * Manages a job, whichever instance leads, and returns the job's status. Requires the same access as
     * {@link #resign}.
     *
     * @param action {@code run}, {@code pause}, {@code resume}, {@code resume-and-catch-up}, {@code resume-and-skip},
     *     {@code retry}, {@code dismiss} or {@code dismiss-all}. A retry takes the latest unfinished slot.
     *     {@code dismiss} takes the only slot that is unfinished or has lost pieces. Over HTTP, {@code slot} can name
     *     one
     */
    @WriteOperation
    public Map<String, Object> steer(@Selector String action, String election, String job) {
        return steerSlot(action, election, job, null);
    }

    Map<String, Object> steerSlot(String action, String election, String job, @Nullable String slot) {
        Jobs jobs = candidate(election).jobs();
        if (slot != null && !action.equals("retry") && !action.equals("dismiss")) {
            throw invalid("only retry and dismiss take a slot: omit it for '" + action + "'");
        }
        return JobDescriptions.describe(await(() -> switch (action) {
            case "run" -> jobs.runNow(job);
            case "pause" -> jobs.pause(job);
            case "resume" -> jobs.resume(job);
            case "resume-and-skip" -> jobs.resumeAndSkip(job);
            case "resume-and-catch-up" -> jobs.resumeAndCatchUp(job);
            case "retry" -> jobs.retry(job, slot == null ? latestUnfinished(jobs, job) : parse(slot));
            case "dismiss" -> jobs.dismiss(job, slot == null ? onlyUndone(jobs, job) : parse(slot));
            case "dismiss-all" -> jobs.dismissAll(job);
            default ->
                throw invalid("'" + action + "' is none of the actions run, pause and resume,"
                        + " or resume-and-catch-up, resume-and-skip, retry, dismiss and dismiss-all");
        }));
    }

    private static Instant latestUnfinished(Jobs jobs, String job) {
        return jobs.unfinished(job).join().slots().stream()
                .map(UnfinishedSlots.Slot::slot)
                .findFirst()
                .orElseThrow(() -> invalid("job '" + job + "' has no slot that is unfinished"));
    }

    /** Does not choose among several slots, because a repeated request would then dismiss the next one. */
    private static Instant onlyUndone(Jobs jobs, String job) {
        List<Instant> slots = jobs.undoneSlots(job).join();
        if (slots.size() != 1) {
            throw invalid("job '" + job + "' has " + slots.size() + " slots that are unfinished or have lost pieces"
                    + (slots.isEmpty() ? "" : ": add \"slot\" with one of " + slots));
        }
        return slots.getFirst();
    }

    private static Instant parse(String slot) {
        try {
            return Instant.parse(slot);
        } catch (DateTimeParseException noTime) {
            throw invalid("'" + slot + "' is no slot: write it as the report does, such as 2026-03-01T03:00:00Z");
        }
    }

    private static <T> T await(Supplier<CompletableFuture<T>> request) {
        try {
            return request.get().join();
        } catch (IllegalArgumentException refused) {
            throw invalid(String.valueOf(refused.getMessage()));
        } catch (CompletionException failed) {
            Throwable cause = failed.getCause();
            throw cause instanceof NoSuchElementException || cause instanceof RefusedRequestException
                    ? invalid(String.valueOf(cause.getMessage()))
                    : failed;
        }
    }

    private Election candidate(String election) {
        List<String> known =
                candidates.all().stream().map(ApplicationCandidate::name).toList();
        if (!known.contains(election)) {
            throw invalid("'" + election + "' is none of the elections " + known);
        }
        return candidates
                .in(election)
                .election()
                .orElseThrow(() ->
                        invalid("the application does not campaign: it is starting, or mandate.enabled is false"));
    }

    /** Logs the reason too, because by default Spring Boot does not send the reason to the caller. */
    private static InvalidEndpointRequestException invalid(String reason) {
        LoggerFactory.getLogger(MandateEndpoint.class)
                .warn("endpoint-request-refused cause=\"{}\"", reason.replaceAll("[\\p{Cntrl}\"]", " "));
        return new InvalidEndpointRequestException(reason, reason);
    }
}
