package io.mandate.bench.spring;

import io.mandate.election.MissedRuns;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.WithLock;
import java.util.stream.IntStream;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The beans of a {@link Shop} with Mandate. */
final class OnMandate {
    private OnMandate() {}

    static class Workers {
        private final Work work;

        Workers(Work work) {
            this.work = work;
        }

        @Scheduled(fixedDelay = 100)
        @LeaderOnly
        public void job() {
            work.serve("job");
        }

        @Scheduled(fixedDelay = 100)
        @LeaderOnly(guarded = false)
        public void unguarded() {
            work.serve("unguarded");
        }

        @GuardedJob(name = "pieces", fixedDelay = "100ms", missedRuns = MissedRuns.LATEST, timeLimit = "1h")
        public void pieces(Pieces pieces) {
            work.serve(
                    "pieces",
                    (count, threads, item) -> pieces.forEach(
                            IntStream.range(0, count).boxed().toList(), String::valueOf, threads, item::accept));
        }
    }

    static class Service implements Calls {
        private final Work work;

        Service(Work work) {
            this.work = work;
        }

        @Override
        @WithLock(name = "stock", key = "#p0")
        @Transactional
        public void locked(long key, int updates) {
            IntStream.range(0, updates).forEach(work::update);
        }

        @Override
        @LeaderOnly
        @Transactional
        public void onOneInstance(int updates) {
            IntStream.range(0, updates).forEach(work::update);
        }
    }
}
