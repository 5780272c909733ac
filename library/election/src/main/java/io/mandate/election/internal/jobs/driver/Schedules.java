package io.mandate.election.internal.jobs.driver;

import io.mandate.election.RunWork;
import io.mandate.election.TermAction;
import io.mandate.election.internal.elections.candidacy.CandidacyOptions;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.jobs.admin.WholeJobs;
import io.mandate.election.internal.threads.OwnedThreads;
import io.mandate.election.internal.threads.RunPool;
import io.mandate.election.internal.threads.WorkThreads;
import io.mandate.election.internal.time.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registry of one candidate's scheduled jobs and of its {@code runInEveryTerm} work. It checks each new job, for
 * example for a duplicate name, and passes it to the {@link JobsDriver} on the event loop. The checks run on the
 * caller's thread, so that an invalid start throws at once. Thread-safe: this object's monitor guards every field.
 */
public final class Schedules {
    /** The limit of open schedules of one candidate. For more jobs, use one schedule that reads them from a table. */
    private static final int OPEN_MAX = 1_000;

    private static final long CHECK_SECONDS_MAX = 5;

    private final ElectionDriver election;
    private final Set<String> names = new HashSet<>();
    /** The elections of the schedules that are spread. */
    private final Set<ElectionDriver> spread = new LinkedHashSet<>();

    private final Map<String, PartitionedSchedule> partitioned = new HashMap<>();

    /**
     * Set once a check of a partition count gets no answer. Later checks are then skipped, so that an unreachable store
     * does not delay the start of every job. Needs no lock.
     */
    private volatile boolean storeWasSilent;

    /**
     * The driver of the jobs; null until the first schedule or {@code runInEveryTerm} work. Most candidates never have
     * either.
     */
    private @Nullable JobsDriver campaign;

    private boolean hasTermWork;

    private Schedules(ElectionDriver election) {
        this.election = election;
    }

    /** Returns the schedules of a new candidate, which are closed with it. */
    public static Schedules of(ElectionDriver election) {
        Schedules schedules = new Schedules(election);
        election.alsoClose(schedules::closeAsync);
        return schedules;
    }

    public String electionName() {
        return election.options().name();
    }

    /** Returns this candidate, and the candidates that it has opened for its spread jobs and partitions. */
    public synchronized List<ElectionDriver> drivers() {
        return Stream.concat(Stream.of(election), spread.stream()).toList();
    }

    /** Returns an operator's access to the jobs of the election. */
    public WholeJobs admin() {
        Scheduler clocks = election.loop().scheduler();
        return new WholeJobs(
                new JobAdmin(
                        election.store(), electionName(), () -> clocks.now().wallTime()),
                (nanos, task) -> {
                    if (election.isClosed()) {
                        WholeJobs.inRealTime(nanos, task);
                    } else {
                        clocks.execute(() -> clocks.schedule(nanos, task));
                    }
                });
    }

    /**
     * Starts a schedule.
     *
     * @throws IllegalStateException if the candidate is closed, campaigns for other work, already has a schedule with
     *     this name or too many schedules, or if guarded work fails the {@link ElectionCheck} or has a wrong count of
     *     partitions
     */
    public StartedSchedule start(ScheduleSettings settings, RunWork given) {
        if (given instanceof ElectionCheck.Checked guarded && settings.enabled()) {
            guarded.check().require(election.store(), electionName(), election::processHasJoined);
            requireCount(settings);
        }
        return open(settings, given);
    }

    /**
     * Checks the job's partition count. If the store does not answer, the job starts anyway, but runs nothing until its
     * count is admitted.
     */
    private void requireCount(ScheduleSettings settings) {
        try {
            if (!storeWasSilent) {
                admin().checkPartitions(settings.name(), settings.partitions())
                        .get(CHECK_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (ExecutionException | TimeoutException failure) {
            if (failure.getCause() instanceof IllegalStateException refused) {
                throw new IllegalStateException(refused.getMessage(), refused);
            }
            storeWasSilent = true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized StartedSchedule open(ScheduleSettings settings, RunWork given) {
        RunWork work = given instanceof RunPool.Wanted ? inPool(given) : given;
        String name = settings.name();
        requireRoomFor(name);
        StartedSchedule started;
        if (settings.partitions() > 1) {
            started = startPartitioned(settings, work);
        } else if (settings.spread()) {
            started = visibleToResume(
                    startSpread(settings, work, rendezvousWeight(settings.keys().spreadElection())));
        } else {
            started = visibleToResume(campaign().start(settings, work, () -> release(name)));
            election.willCampaign();
        }
        names.add(name);
        return started;
    }

    /**
     * Lets a resume count this instance if its job has had partitions. Otherwise only the leader's job would be seen,
     * and a resume in the middle of the deployment would go on with the former count.
     */
    private OpenSchedule visibleToResume(OpenSchedule job) {
        job.reports.foundPaused.thenRun(() -> joinMembersIfPartitioned(job));
        return job;
    }

    private void joinMembersIfPartitioned(OpenSchedule job) {
        Scheduler loop = election.loop().scheduler();
        admin().hasHadPartitions(job.name())
                .whenComplete((has, failure) -> loop.execute(() -> {
                    if (failure == null && has) {
                        joinMembers(job);
                    } else if (failure != null
                            && !job.whenClosed().isDone()
                            && !election.loop().isStoreClosed()) {
                        loop.schedule(PartitionedSchedule.RETRY_NANOS, () -> joinMembersIfPartitioned(job));
                    }
                }));
    }

    private synchronized void joinMembers(OpenSchedule job) {
        if (!election.isClosed()) {
            ElectionDriver own = election.openForJob(job.settings.keys().membersElection(1), 0);
            spread.add(own);
            of(own).runInEveryTerm(term -> {});
            job.whenClosed().thenCompose(closed -> own.closeAsync()).thenRun(() -> forget(own));
        }
    }

    private PartitionedSchedule startPartitioned(ScheduleSettings settings, RunWork work) {
        PartitionedSchedule started = new PartitionedSchedule(
                election, settings, partition -> startSpread(partition, work, 0), () -> release(settings.name()));
        partitioned.put(settings.name(), started);
        election.willCampaign();
        started.start();
        return started;
    }

    /**
     * Wraps the work so that it runs in a {@code RunPool} if it is called on a library thread. Work on the
     * application's own executor stays there, because the executor may have prepared its thread for the work.
     */
    private static RunWork inPool(RunWork work) {
        return run -> {
            if (OwnedThreads.includeThisThread()) {
                RunPool.run(() -> work.run(run));
            } else {
                work.run(run);
            }
        };
    }

    /** Starts a schedule in an election of its own, so that it may run on another instance than the other jobs. */
    private synchronized OpenSchedule startSpread(ScheduleSettings settings, RunWork work, int weight) {
        election.requireOpen();
        ElectionDriver own = election.openForJob(settings.keys().spreadElection(), weight);
        spread.add(own);
        WorkThreads threads = election.candidate().threads();
        RunWork knownHere = run -> {
            // Register the thread with this candidate too. Closing this candidate waits for the spread job's work, so
            // that work must not wait for the close.
            threads.entered();
            try {
                work.run(run);
            } finally {
                threads.left();
            }
        };
        OpenSchedule started = of(own).startAlone(settings, knownHere, () -> release(settings.name()));
        started.whenClosed().thenCompose(closed -> own.closeAsync()).thenRun(() -> forget(own));
        return started;
    }

    private synchronized OpenSchedule startAlone(ScheduleSettings settings, RunWork work, Runnable stopped) {
        election.requireOpen();
        return campaign().start(settings, work, stopped);
    }

    /**
     * Returns this candidate's weight in a spread job's election. It is a hash of the names of the election and the
     * candidate, so different jobs prefer different candidates (rendezvous hashing: D. Thaler and C. Ravishankar,
     * 1998).
     */
    private int rendezvousWeight(String ofElection) {
        long seed = ((long) ofElection.hashCode() << Integer.SIZE)
                ^ Integer.toUnsignedLong(election.options().candidate().hashCode());
        return 1 + new SplittableRandom(seed).nextInt(CandidacyOptions.WEIGHT_MAX);
    }

    /** Registers the work that runs in every term, until the election is closed. */
    public synchronized void runInEveryTerm(TermAction work) {
        if (hasTermWork) {
            throw new IllegalStateException("election " + electionName() + " has work for every term already:"
                    + " combine both actions in one call of runInEveryTerm");
        }
        campaign().runInEveryTerm(work);
        hasTermWork = true;
    }

    private JobsDriver campaign() {
        if (campaign == null) {
            campaign = new JobsDriver(election);
        }
        return campaign;
    }

    private void requireRoomFor(String name) {
        election.requireOpen();
        if (names.contains(name)) {
            throw new IllegalStateException(
                    "a schedule named '" + name + "' of election " + electionName() + " runs on candidate "
                            + election.options().candidate() + " already: close it, or name this one differently");
        }
        if (names.size() >= OPEN_MAX) {
            throw new IllegalStateException("candidate " + election.options().candidate() + " of election "
                    + electionName() + " has " + OPEN_MAX + " schedules, and may have no more: use another election");
        }
    }

    private synchronized void release(String name) {
        names.remove(name);
        partitioned.remove(name);
    }

    private synchronized void forget(ElectionDriver closed) {
        spread.remove(closed);
    }

    /** Closes all schedules. The future completes when all runs have returned, also those of earlier terms. */
    private synchronized CompletableFuture<Void> closeAsync() {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        if (campaign != null) {
            closing.add(campaign.closeAsync());
        }
        List.copyOf(partitioned.values()).forEach(job -> closing.add(job.stop()));
        List.copyOf(spread).forEach(own -> closing.add(own.closeAsync()));
        return CompletableFuture.allOf(closing.toArray(CompletableFuture<?>[]::new));
    }
}
