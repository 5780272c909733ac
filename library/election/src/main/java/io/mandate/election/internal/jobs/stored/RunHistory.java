package io.mandate.election.internal.jobs.stored;

import io.mandate.election.JobRun;
import io.mandate.election.NumberedRun;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which past runs stay in a job's history. The history is part of the job's record, which every run rewrites,
 * so it must be small.
 *
 * <p>Besides the latest runs, it keeps the latest failures, so that the successes of a frequent job do not push them
 * out. It also keeps one failure for each of the last seven days that had any, so that Sunday's failures do not push
 * out all of Saturday's.
 */
final class RunHistory {
    /** How many of the latest runs are kept. The job's last run is stored separately, which makes 30 in all. */
    private static final int RUNS_MAX = 29;

    private static final int FAILURES_MAX = 10;
    private static final int DAYS_MAX = 7;

    /** The maximum size of the history's text: an eighth of the value size that every store accepts. */
    static final int BYTES_MAX = 8_192;

    private RunHistory() {}

    /** Returns the runs to keep after another run has ended. Both lists have the latest run first. */
    static List<NumberedRun> plus(List<NumberedRun> earlier, NumberedRun latest) {
        List<NumberedRun> all = new ArrayList<>(earlier);
        all.add(0, RunHistoryText.rounded(latest));
        List<NumberedRun> kept = new ArrayList<>();
        Deque<Integer> dispensable = new ArrayDeque<>();
        Set<Instant> days = new HashSet<>();
        int failures = 0;
        for (NumberedRun each : all) {
            boolean failed = each.run().result() != JobRun.Result.SUCCEEDED;
            failures += failed ? 1 : 0;
            if (failed && days.size() < DAYS_MAX && days.add(each.run().began().truncatedTo(ChronoUnit.DAYS))) {
                kept.add(each);
            } else if (kept.size() < RUNS_MAX || (failed && failures <= FAILURES_MAX)) {
                dispensable.push(kept.size());
                kept.add(each);
            }
        }
        while (RunHistoryText.write(kept).getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            int oldest = dispensable.isEmpty() ? kept.size() - 1 : dispensable.pop();
            kept.remove(oldest);
        }
        return kept;
    }
}
