package io.mandate.election.internal.elections.history;

import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.time.Seldom;
import io.mandate.election.spi.retry.LogText;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs rate-limited warnings when a {@link TermHistory} cannot be written. All elections of an event loop share one
 * instance, because one failure of the store can affect thousands of them. Confined to the loop.
 */
public final class HistoryWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(TermHistory.class);

    private final Scheduler clocks;
    private final BooleanSupplier storeAnswers;
    private final Seldom notWritten = new Seldom();
    private final Seldom dropped = new Seldom();
    private long droppedSoFar;

    /**
     * Creates the warnings of one event loop.
     *
     * @param storeAnswers whether the store currently answers. If it does not, the outage was logged already, and a
     *     failed write of a history is not logged again
     */
    public HistoryWarnings(Scheduler clocks, BooleanSupplier storeAnswers) {
        this.clocks = clocks;
        this.storeAnswers = storeAnswers;
    }

    void notWritten(String election, String cause) {
        if (storeAnswers.getAsBoolean() && notWritten.allows(clocks.now())) {
            LOG.warn("history-not-written election={} cause=\"{}\"", LogText.word(election), LogText.escaped(cause));
        }
    }

    /** Logs that entries were dropped; at DEBUG if the rate limit suppresses the warning. */
    void dropped(String election, String cause) {
        droppedSoFar++;
        String line = "history-dropped election={} so-far={} cause=\"{}\"";
        if (dropped.allows(clocks.now())) {
            LOG.warn(line, LogText.word(election), droppedSoFar, LogText.escaped(cause));
        } else {
            LOG.debug(line, LogText.word(election), droppedSoFar, LogText.escaped(cause));
        }
    }
}
