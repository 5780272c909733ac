package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.ElectionMove;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.spring.boot.ApplicationCandidate;
import io.mandate.spring.boot.ApplicationCandidates;
import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.MandateConfigurationException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.context.SmartLifecycle;

/**
 * Makes the move of {@link MoveProperties} just before the candidates begin. The rest of the start is over by then, so
 * the elections are without a leader only for a moment.
 */
final class MoveAtStart implements SmartLifecycle {
    private final MoveProperties properties;
    private final Elections elections;
    private final Supplier<ApplicationCandidates> candidates;
    private final String defaultElection;
    private final boolean spread;
    private final Function<StoreProperties, LeaseStore> stores;
    private volatile boolean running;

    /**
     * @param candidates no dependency of this bean, or Spring would start them first
     * @param stores opens the former store
     */
    MoveAtStart(
            MoveProperties properties,
            Elections elections,
            Supplier<ApplicationCandidates> candidates,
            String defaultElection,
            boolean spread,
            Function<StoreProperties, LeaseStore> stores) {
        this.properties = properties;
        this.elections = elections;
        this.candidates = candidates;
        this.defaultElection = defaultElection;
        this.spread = spread;
        this.stores = stores;
    }

    @Override
    public void start() {
        String name = properties.name();
        if (name == null && (properties.from() != null || properties.formerElection() != null)) {
            throw new MandateConfigurationException(
                    "The move has no name.", "Set mandate.move.name, as to today's date, the same for all instances.");
        }
        try {
            if (name != null) {
                make(due(name));
            }
        } catch (IllegalArgumentException | StoreException failed) {
            throw new MandateConfigurationException(failed, "Check the properties mandate.move.*, and start again.");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the move " + name + " was interrupted", interrupted);
        }
        running = true;
    }

    /** The elections of jobs come last, so that they are without a leader for the shortest time. */
    private Set<String> names() {
        Set<String> names = new LinkedHashSet<>(properties.also());
        if (properties.formerElection() != null && properties.from() == null) {
            // A rename leaves the other elections and the locks as they are.
            names.add(defaultElection);
        } else {
            names.addAll(candidates.get().lockNames());
            candidates.get().all().stream().map(ApplicationCandidate::name).forEach(names::add);
        }
        return names;
    }

    private List<ElectionMove> due(String name) throws InterruptedException {
        List<ElectionMove> due = new ArrayList<>();
        for (String election : names()) {
            ElectionMove move = elections
                    .named(election)
                    .move(name)
                    .spread(spread)
                    .aboveToken(properties.aboveToken())
                    .timeout(properties.timeout());
            if (properties.formerElection() != null && election.equals(defaultElection)) {
                move.formerName(properties.formerElection());
            }
            if (!move.wasMade()) {
                due.add(move);
            }
        }
        return due;
    }

    /** The former store is opened only if it is needed, because it may be gone while the properties are still set. */
    private void make(List<ElectionMove> due) throws InterruptedException {
        StoreProperties from = properties.from();
        try (LeaseStore former = from == null || due.isEmpty() ? null : stores.apply(from)) {
            for (ElectionMove move : due) {
                (former == null ? move : move.from(former)).run();
            }
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 1;
    }
}
