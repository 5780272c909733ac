package io.mandate.election.internal.jobs.driver;

import io.mandate.election.ScheduleHealth;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A partitioned job on one candidate. Each partition is a spread job, and this class only decides which of them are
 * open here: it has their records {@linkplain PartitionsCreation created}, joins the job's {@link JobMembers}, and
 * opens its share. The methods of the interface are thread-safe; all else is confined to the loop.
 */
final class PartitionedSchedule implements StartedSchedule {
    static final long RETRY_NANOS = 2_000_000_000;

    private final ElectionDriver election;
    private final ScheduleSettings settings;
    private final Function<ScheduleSettings, OpenSchedule> opener;
    private final Runnable stopped;
    private final Scheduler loop;
    private final JobReports reports;
    private final ScheduleSettings.Whole whole;
    private final CompletableFuture<Void> closed;

    /**
     * The partitions that are open here, by index. It includes those that are being handed over, and still finish a
     * run.
     */
    private final Map<Integer, OpenSchedule> open = new ConcurrentSkipListMap<>();

    private List<Integer> share = List.of();
    private @Nullable JobMembers members;
    private Scheduler.@Nullable Timer timer;
    private boolean closing;
    private boolean hasMetOtherCount;
    private volatile String waitsFor;

    /**
     * @param opener starts one partition as a spread job
     * @param stopped called before the schedule counts as closed
     */
    PartitionedSchedule(
            ElectionDriver election,
            ScheduleSettings settings,
            Function<ScheduleSettings, OpenSchedule> opener,
            Runnable stopped) {
        this.election = election;
        this.settings = settings;
        this.opener = opener;
        this.stopped = stopped;
        this.loop = election.loop().scheduler();
        this.reports = new JobReports(settings, election.monitors());
        this.whole = new ScheduleSettings.Whole(new RunPlaces(settings.partitionsAtOnce()), this::startOver);
        this.closed = election.candidate().threads().afterWork();
        this.waitsFor = settings.enabled() ? "its start" : "nothing: it is disabled on this candidate";
    }

    /** Starts the job once it is ready, unless it is disabled. Any thread may call this. */
    void start() {
        if (settings.enabled()) {
            election.keepJvmAliveUntil(closed);
            settings.ready().whenComplete((_, failure) -> loop.execute(() -> ready(failure)));
        }
    }

    private void ready(@Nullable Throwable failure) {
        if (failure != null) {
            waitsFor = JobReports.NEVER_READY;
            reports.held(waitsFor);
            close();
        } else if (!closing) {
            timer = loop.schedule(
                    settings.initialDelay().toNanos(), () -> create(loop.now().wallTime()));
        }
    }

    private void create(Instant started) {
        if (closing || election.loop().isStoreClosed()) {
            close();
            return;
        }
        JobAdmin admin = new JobAdmin(
                election.store(), settings.keys().election(), () -> loop.now().wallTime());
        new PartitionsCreation(admin, settings, started)
                .run()
                .whenComplete((obstacle, failure) -> loop.execute(() -> {
                    if (closing || election.isClosed()) {
                        return;
                    } else if (failure != null) {
                        reports.storeFailed(Causes.unwrap(failure));
                    } else {
                        reports.storeAnswered();
                        obstacle.ifPresentOrElse(this::refused, this::join);
                    }
                    if (members == null && !closing) {
                        // The slots since a refusal belong to another count, even if the job is forgotten later.
                        timer = loop.schedule(
                                RETRY_NANOS,
                                () -> create(hasMetOtherCount ? loop.now().wallTime() : started));
                    }
                }));
    }

    private void refused(String why) {
        if (!waitsFor.endsWith(why)) {
            reports.hasOtherPartitions(why);
        }
        waitsFor = "an operator: " + why;
        hasMetOtherCount = true;
    }

    private void join() {
        waitsFor = "a share of the partitions";
        String queue = settings.keys().membersElection(settings.partitions());
        unlessClosed(
                () -> members = new JobMembers(election.openForJob(queue, 0), settings.partitions(), partitions -> {
                    share = partitions;
                    followShare();
                }));
    }

    /**
     * Runs an action that opens a candidate, and closes this schedule if that is refused. The store or the runtime can
     * be closed at any moment, and then refuses new candidates.
     */
    private void unlessClosed(Runnable opening) {
        try {
            opening.run();
        } catch (IllegalStateException refused) {
            close();
        }
    }

    private void followShare() {
        if (closing || election.isClosed()) {
            return;
        }
        open.forEach((index, partition) -> {
            if (!share.contains(index)) {
                partition.handOver();
            }
        });
        unlessClosed(
                () -> share.stream().filter(index -> !open.containsKey(index)).forEach(this::open));
    }

    /**
     * Leaves all partitions, and asks for admission again, because another count may have begun since their records
     * were deleted.
     */
    private void startOver() {
        JobMembers former = members;
        if (former != null && !closing) {
            members = null;
            hasMetOtherCount = true;
            share = List.of();
            followShare();
            former.closeAsync()
                    .thenRun(() -> loop.execute(() -> create(loop.now().wallTime())));
        }
    }

    private void open(int index) {
        OpenSchedule partition = opener.apply(settings.ofPartition(index, whole));
        open.put(index, partition);
        partition.whenClosed().thenRun(() -> loop.execute(() -> left(index)));
    }

    /** Removes a closed partition, and reopens it if it was assigned to this instance again while it was closing. */
    private void left(int index) {
        open.remove(index);
        followShare();
    }

    private void close() {
        if (closing) {
            return;
        }
        closing = true;
        Optional.ofNullable(timer).ifPresent(Scheduler.Timer::cancel);
        List<CompletableFuture<Void>> parts = new ArrayList<>();
        Optional.ofNullable(members).ifPresent(queue -> parts.add(queue.closeAsync()));
        for (OpenSchedule partition : open.values()) {
            partition.handOver();
            parts.add(partition.closeAsync());
        }
        CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> {
                            stopped.run();
                            closed.complete(null);
                        },
                        election.candidate().workers());
    }

    @Override
    public String name() {
        return settings.name();
    }

    /**
     * Returns the health of the busiest local partition, which is the one with the last {@code ScheduleHealth.State} in
     * declaration order. The failures may come from any local partition.
     */
    @Override
    public ScheduleHealth health() {
        if (closed.isDone() || election.isClosed()) {
            return new ScheduleHealth(ScheduleHealth.State.CLOSED, "nothing: it is closed", Optional.empty(), "", "");
        }
        List<ScheduleHealth> all = open.values().stream()
                .map(OpenSchedule::health)
                .filter(each -> each.state() != ScheduleHealth.State.CLOSED)
                .toList();
        return all.stream()
                .max(Comparator.comparing(ScheduleHealth::state))
                .map(busiest -> new ScheduleHealth(
                        busiest.state(),
                        busiest.waitsFor(),
                        busiest.slot(),
                        firstOf(all, ScheduleHealth::storeFailure),
                        firstOf(all, ScheduleHealth::runFailure)))
                .orElse(new ScheduleHealth(
                        ScheduleHealth.State.CAMPAIGNING, waitsFor, Optional.empty(), reports.storeFailure(), ""));
    }

    private static String firstOf(List<ScheduleHealth> all, Function<ScheduleHealth, String> failure) {
        return all.stream()
                .map(failure)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return election.isClosed() ? election.closeAsync() : stop();
    }

    /** Closes this schedule while its candidate's loop still runs. From any thread. */
    CompletableFuture<Void> stop() {
        loop.execute(this::close);
        return closed.copy();
    }

    @Override
    public void requireOtherThread(String call) {
        election.candidate().threads().requireOtherThread(call);
    }

    @Override
    public String toString() {
        return "schedule " + name() + " of election " + election.options().name() + " with the partitions "
                + open.keySet() + " of " + settings.partitions() + ", which waits for " + health().waitsFor();
    }
}
