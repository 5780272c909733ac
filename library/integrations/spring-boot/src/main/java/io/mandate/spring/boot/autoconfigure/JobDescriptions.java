package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.NumberedRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.job.JobPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Describes jobs for the {@link MandateEndpoint}. Times and durations are given as text, so that they do not depend on
 * the application's JSON settings.
 */
final class JobDescriptions {
    /** The most jobs whose progress is read at once, so that a report on many jobs does not flood the store. */
    private static final int READS_MAX = 8;

    private JobDescriptions() {}

    /** Adds to the report on each job, by its name, how far the job has got and what it has left undone. */
    static CompletableFuture<Void> addProgress(Jobs jobs, Map<String, Map<String, Object>> reports) {
        List<CompletableFuture<Void>> lanes =
                new ArrayList<>(Collections.nCopies(READS_MAX, CompletableFuture.completedFuture(null)));
        reports.forEach((job, report) -> lanes.add(lanes.remove(0)
                .thenCompose(free -> jobs.progress(job).thenCombine(jobs.unfinished(job), JobDescriptions::describe))
                .thenAccept(report::putAll)));
        return CompletableFuture.allOf(lanes.toArray(CompletableFuture<?>[]::new));
    }

    private static Map<String, Object> describe(JobProgress progress, UnfinishedSlots unfinished) {
        Map<String, Object> report = new TreeMap<>();
        report.put(
                "progress",
                progress.runs().stream().map(JobDescriptions::describe).toList());
        report.put(
                "unfinished",
                unfinished.slots().stream().map(JobDescriptions::describe).toList());
        report.put(
                "lost", progress.lost().stream().map(JobDescriptions::describe).toList());
        report.put(
                "behind",
                progress.behind().stream().map(JobDescriptions::describe).toList());
        report.put("givenUp", unfinished.givenUp());
        report.put("pausedPartitions", progress.pausedPartitions());
        progress.usual().ifPresent(usual -> report.put("usualDuration", usual.toString()));
        progress.unfinishedSince().ifPresent(slot -> report.put("unfinishedSince", slot.toString()));
        progress.openRequest().ifPresent(slot -> report.put("openRequest", slot.toString()));
        return report;
    }

    private static Map<String, Object> describe(JobProgress.Running run) {
        Map<String, Object> report = new TreeMap<>(Map.of(
                "slot", run.run().slot().toString(),
                "partition", JobPartition.named(run.name()).index(),
                "waitsForTurn", run.waits(),
                "piecesDone", run.piecesDone(),
                "slow", run.isSlowAt(Instant.now())));
        run.pieceBegan()
                .ifPresent(began -> report.putAll(Map.of("piece", run.piece(), "pieceBegan", began.toString())));
        return report;
    }

    private static Map<String, Object> describe(UnfinishedSlots.Slot slot) {
        Map<String, Object> report = new TreeMap<>(
                Map.of("slot", slot.slot().toString(), "requested", slot.requested(), "attempts", slot.attempts()));
        slot.nextAttempt().ifPresent(next -> report.put("nextAttempt", next.toString()));
        return report;
    }

    private static Map<String, Object> describe(JobProgress.Behind behind) {
        return new TreeMap<>(Map.of("slot", behind.slot().toString(), "partitions", behind.partitions()));
    }

    private static Map<String, Object> describe(JobProgress.Lost lost) {
        return new TreeMap<>(Map.of("slot", lost.slot().toString(), "pieces", lost.pieces()));
    }

    static Map<String, Object> describe(JobStatus job) {
        Map<String, Object> report = new TreeMap<>(Map.of(
                "schedule", job.schedule(),
                "paused", job.paused(),
                "runRequested", job.runRequested(),
                "runs", job.runs(),
                "failures", job.failures(),
                "skips", job.skips()));
        job.nextSlot().ifPresent(slot -> report.put("nextSlot", slot.toString()));
        job.lastSuccess().ifPresent(end -> report.put("lastSuccess", end.toString()));
        job.running().ifPresent(run -> report.put("running", describe(run)));
        job.lastRun().ifPresent(run -> report.put("lastRun", describe(run)));
        return report;
    }

    static Map<String, Object> describe(NumberedRun numbered) {
        Map<String, Object> report = describe(numbered.run());
        report.put("number", numbered.number());
        report.put("requested", numbered.run().requested());
        return report;
    }

    private static Map<String, Object> describe(JobRun run) {
        Map<String, Object> report = new TreeMap<>(Map.of(
                "slot", run.slot().toString(),
                "attempt", run.attempt(),
                "candidate", run.candidate(),
                "began", run.began().toString(),
                "result", run.result().name(),
                "failure", run.failure()));
        run.duration().ifPresent(duration -> report.put("duration", duration.toString()));
        return report;
    }
}
