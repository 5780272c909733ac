package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermState;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;

/**
 * Refuses a term in a database whose fence belongs to an election of the same name in another store (invariant E12).
 * That happens if two applications with one name, or two deployments of an application, use one database. The term is
 * not ended: it has no successor, its next term would be refused too, and its other databases still accept it.
 */
final class SharedDatabase {
    private static final String REMEDY = "if two applications or deployments share this database, give each its own"
            + " mandate.election or mandate.guard.schema, or leave the database out by Unguarded.run or"
            + " mandate.jobs.unguarded-data-sources; if the store was replaced, " + Refusal.REMEDY;

    private SharedDatabase() {}

    /** Throws if the fence was raised by another store's term, which this term's store has not replaced. */
    static void requireOwn(String resource, Fence fence, Term term) throws SQLException {
        TermState state = TermAccess.stateOf(term);
        if (!fence.election().equals(term.election()) || !state.origin().isForeignTo(fence.writer(), fence.token())) {
            return;
        }
        try {
            fence.admit(resource, unaffected(state));
        } catch (StaleTokenException refused) {
            state.refused(new Refusal(
                    resource, term.token(), fence.token(), "another store", true, StaleTokenException.class, REMEDY));
            throw new SQLNonTransientException(
                    "this database refuses election " + term.election() + ", because an election of that name in"
                            + " another store has its fence " + resource + ": " + REMEDY,
                    SessionFence.REFUSED,
                    refused);
        }
    }

    /** Returns a view of the term that a refusal neither ends nor reports. */
    private static Term unaffected(TermState state) {
        return TermAccess.of(Proxies.of(TermState.class, (method, arguments) -> switch (method.getName()) {
            case "refused", "superseded" -> null;
            default -> Proxies.forward(state, method, arguments);
        }));
    }
}
