package io.mandate.verify.simulation.change;

import io.mandate.election.Election;
import io.mandate.election.MissedRuns;
import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the instances of every deployment do: they run guarded jobs, write for as long as they lead, or both. */
final class Application {
    private static final Pattern OF_SLOTS =
            Pattern.compile(" schedule=(\\S+) (?:slot=(\\S+)|slots=\\d+ first=(\\S+) last=(\\S+))");

    private final Set<String> madeMoves = new HashSet<>();
    private final Set<String> forgottenMoves = new HashSet<>();
    private final Scene scene;
    private final List<GuardedJob> jobs = new ArrayList<>();
    private final List<Resource> resources = new ArrayList<>();
    private final Resource ledger;
    private final Optional<LockedCalls> locks;
    private boolean slowRuns;
    private boolean stalling;

    /** @param files whether jobs may use {@code once}, on files */
    Application(Scene scene, boolean files, Optional<LockedCalls> locks) {
        this.locks = locks;
        this.scene = scene;
        this.ledger = new Resource("ledger", scene, false);
        for (MissedRuns missed : List.of(MissedRuns.SKIP, MissedRuns.CATCH_UP)) {
            if (!scene.oneIn(3)) {
                jobs.add(new GuardedJob(scene, missed, files && scene.oneIn(4)));
            }
        }
        jobs.forEach(job -> resources.add(job.resource()));
        if (jobs.isEmpty() || scene.random().nextBoolean()) {
            resources.add(ledger);
        }
    }

    Optional<LockedCalls> locks() {
        return locks;
    }

    List<GuardedJob> jobs() {
        return jobs;
    }

    List<Resource> resources() {
        return resources;
    }

    /** Whether some runs take seconds from now on. */
    void slowRuns(boolean on) {
        slowRuns = on;
    }

    void runOn(Instance instance, VirtualScheduler process, Election election) {
        if (jobs.isEmpty()) {
            lead(instance, process, election);
            return;
        }
        if (resources.contains(ledger)) {
            election.runInEveryTerm(term -> keepWriting(instance, process, term));
        }
        for (GuardedJob job : jobs) {
            job.describe(election).spread(instance.deployment().spread()).start((term, slot) -> {
                maybeStall(process);
                if (instance.livesIn(process)) {
                    job.run(instance, term, slot);
                    maybeStall(process);
                }
            });
        }
    }

    /** Only one run takes time at once, because a second one would have to return first. */
    private void maybeStall(VirtualScheduler process) {
        if (slowRuns && !stalling && scene.oneIn(16)) {
            stalling = true;
            process.stallHere(scene.trace().fault(process, "a run takes its time", scene.nanosUpTo(4)));
            stalling = false;
        }
    }

    private void lead(Instance instance, VirtualScheduler process, Election election) {
        if (instance.isRetired()) {
            return;
        }
        election.lead()
                .thenCompose(leadership -> {
                    Term term = leadership.term();
                    keepWriting(instance, process, term);
                    return term.resignRequested().exceptionally(lost -> null).thenCompose(over -> leadership.release());
                })
                .whenComplete((released, resigned) -> process.deliver(() -> lead(instance, process, election)));
    }

    private void keepWriting(Instance instance, VirtualScheduler process, Term term) {
        try {
            term.requireValid(Duration.ZERO);
            ledger.write(instance, term, "an entry");
        } catch (StaleTokenException | TermEndedException over) {
            return;
        } catch (WrongElectionException refused) {
            // The term goes on, and a move may bring the resource.
        }
        process.deliver(World.nanosUpTo(scene.random(), 1_000), () -> keepWriting(instance, process, term));
    }

    /** The resources that have had no write since this time, or whose job has not caught up with it. */
    List<Resource> idleSince(long nanos) {
        List<Resource> idle = new ArrayList<>();
        jobs.stream().filter(job -> !job.hasRunAfter(nanos)).forEach(job -> idle.add(job.resource()));
        if (resources.contains(ledger) && !ledger.wasWrittenAfter(nanos)) {
            idle.add(ledger);
        }
        return idle;
    }

    /** @param forgotten see {@link GuardedJob#settled} */
    void settled(boolean forgotten) {
        ledger.settled();
        jobs.forEach(job -> job.settled(job.resource().settled() || forgotten));
    }

    /** Reads what the log says about slots. */
    void logged(String format, Supplier<String> line) {
        if (!format.startsWith("schedule-skipped") && !format.startsWith("scheduled-run-unfinished")) {
            return;
        }
        Matcher fields = OF_SLOTS.matcher(line.get());
        if (!fields.find()) {
            throw new AssertionError("the log names no slots: " + line.get());
        }
        GuardedJob job = jobs.stream()
                .filter(each -> each.resource().toString().equals(fields.group(1)))
                .findFirst()
                .orElseThrow();
        if (fields.group(2) != null) {
            job.loggedAsUnfinished(Instant.parse(fields.group(2)));
        } else {
            job.loggedAsSkipped(Instant.parse(fields.group(3)), Instant.parse(fields.group(4)));
        }
    }

    void recordMove(String name) {
        madeMoves.add(name);
        forgottenMoves.remove(name);
    }

    /** The store has been rolled back, and may have lost its record of any move. */
    void forgetMoves() {
        forgottenMoves.addAll(madeMoves);
    }

    /**
     * Returns whether an instance that starts with this move in its configuration may make the move a second time. That
     * raises the tokens of its election, so the resources may change hands as after any other move.
     */
    boolean mayHaveForgotten(String move) {
        return forgottenMoves.contains(move);
    }
}
