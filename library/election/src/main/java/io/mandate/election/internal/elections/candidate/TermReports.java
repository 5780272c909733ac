package io.mandate.election.internal.elections.candidate;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.elections.loop.Monitors;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Times the terms of one candidate, and reports them to the monitors. Runs on the loop unless it says otherwise. */
final class TermReports {
    private final Monitors monitors;
    private final ElectionMonitor.Subject subject;
    private final Scheduler clocks;
    private Moment began;
    private @Nullable Moment handOverBegan;

    TermReports(ElectionSettings settings, Scheduler clocks) {
        String election = settings.options().name();
        String workload = settings.kind() == ElectionMonitor.Kind.PARTITION
                ? PartitionName.of(election).job()
                : settings.runtime().workload();
        // Report nothing for the election by which a workload's member reserves its name, because that election is not
        // a partition.
        this.monitors = election.endsWith(CandidateKeys.MEMBER_END)
                ? new Monitors(Runnable::run)
                : settings.runtime().monitors();
        this.subject = workload == null
                ? new ElectionMonitor.Subject(settings.kind(), election)
                : new ElectionMonitor.Subject(ElectionMonitor.Kind.PARTITION, workload);
        this.clocks = clocks;
        this.began = clocks.now();
    }

    void campaigns() {
        monitors.report(monitor -> monitor.campaigns(subject));
    }

    void began(Term term) {
        began = clocks.now();
        handOverBegan = null;
        monitors.report(monitor -> monitor.termBegan(subject, term));
    }

    /** How long ago the last term began. */
    long termNanos() {
        return clocks.now().nanosSince(began);
    }

    void handsOver() {
        if (handOverBegan == null) {
            handOverBegan = clocks.now();
        }
    }

    void ended(Term term, TermEnd why) {
        if (why == TermEnd.RESIGNED || why == TermEnd.OVERDUE) {
            handsOver();
        } else {
            handOverBegan = null;
        }
        Duration lasted = since(began);
        monitors.report(monitor -> monitor.termEnded(subject, term, why, lasted));
    }

    void keyRemoved() {
        if (handOverBegan != null) {
            Duration took = since(handOverBegan);
            handOverBegan = null;
            monitors.report(monitor -> monitor.handedOver(subject, took));
        }
    }

    /** Reports that a guard has refused a write. Any thread may call this. */
    void writeRefused() {
        monitors.report(monitor -> monitor.writeRefused(subject));
    }

    private Duration since(Moment earlier) {
        return Duration.ofNanos(clocks.now().nanosSince(earlier));
    }
}
