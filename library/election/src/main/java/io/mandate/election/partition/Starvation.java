package io.mandate.election.partition;

import io.mandate.election.internal.elections.candidate.Candidate;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the partitions that a member owns, but whose work has found no thread in its executor. Confined to the loop.
 */
final class Starvation {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMembership.class);

    private final String workload;
    private final Scheduler loop;
    private final Supplier<Set<Integer>> withoutWork;
    private final BooleanSupplier mayStarve;
    private final IntConsumer report;
    private Set<Integer> suspects = Set.of();
    private int starved;
    private boolean watches;

    Starvation(
            String workload,
            Scheduler loop,
            Supplier<Set<Integer>> withoutWork,
            BooleanSupplier mayStarve,
            IntConsumer report) {
        this.workload = workload;
        this.loop = loop;
        this.withoutWork = withoutWork;
        this.mayStarve = mayStarve;
        this.report = report;
    }

    /** Checks at intervals, until the work of each partition has begun. */
    void watch() {
        if (!watches) {
            watches = true;
            loop.schedule(Candidate.BEGIN_NANOS_MAX, this::check);
        }
    }

    private void check() {
        Set<Integer> now = withoutWork.get();
        int count = (int) now.stream().filter(suspects::contains).count();
        suspects = now;
        if (count > starved) {
            LOG.warn(
                    "work-not-begun workload={} partitions={} consequence=\"this member owns them, but nobody"
                            + " works\" remedy=\"give the executor a thread for each partition, or set a capacity\"",
                    LogText.word(workload),
                    count);
        }
        if (count != starved) {
            starved = count;
            report.accept(count);
        }
        watches = false;
        if (mayStarve.getAsBoolean()) {
            watch();
        }
    }
}
