package io.mandate.spring.boot.console;

import io.mandate.console.store.Refusal;
import io.mandate.console.store.ShownStore;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Gives the console the application's store bean, and the names of the elections and locks that this application uses.
 * Other applications may share the store, but a user who is logged in to this application has no rights to their jobs.
 * So the console neither shows nor controls those jobs, unless {@link #NAMES} names their elections.
 *
 * @param further the names that {@link #NAMES} adds
 */
record ApplicationStore(
        LeaseStore store, ApplicationCandidates candidates, JoinedElections joined, List<String> further)
        implements ShownStore {
    static final String NAMES = "management.endpoint.mandateconsole.names";

    ApplicationStore {
        try {
            further.forEach(StoredElections::requireName);
        } catch (IllegalArgumentException refused) {
            throw new MandateConfigurationException(refused, "Correct " + NAMES + ".");
        }
    }

    /**
     * Returns the names to show. Throws if there are none, because an empty list would show all elections of the store.
     */
    List<String> names() {
        Set<String> names = new LinkedHashSet<>(further);
        candidates.all().forEach(candidate -> names.add(candidate.name()));
        names.addAll(candidates.lockNames());
        names.addAll(joined.names());
        if (names.isEmpty()) {
            throw new Refusal(Refusal.NOT_FOUND, "the application has joined no election: name one in " + NAMES);
        }
        return List.copyOf(names);
    }

    @Override
    public LeaseStore open(int group) {
        return store;
    }

    /** Does nothing, because the store belongs to the application and must stay open. */
    @Override
    public void close(LeaseStore opened) {}

    /**
     * Returns the warning for a name that has no keys in the store, or an empty text if none is due. Only a name from
     * the property gets a warning, because only such a name can be misspelt. Other names may rightly have no keys, as a
     * free lock does.
     */
    @Override
    public String absenceOf(LeaseStore opened, int group, String name) {
        return further.contains(name) ? ShownStore.super.absenceOf(opened, group, name) : "";
    }
}
