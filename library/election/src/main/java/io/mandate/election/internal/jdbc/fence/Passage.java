package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.Term;

/**
 * The result of a successful fencing check by {@code Fencing}. The transaction keeps it in order to record operations,
 * and to verify its {@link Mark} before the commit.
 *
 * @param isGuardsOwn true if the guard has begun the transaction; false if the guard's caller manages it
 * @param mayHaveSnapshot whether the transaction may read from a snapshot that is older than its lock, and so miss what
 *     other transactions of its term have written
 * @param takesOver whether the transaction has created the row, or has taken it from another term
 * @param mayOutdateReads true if data that was read before the fence may be missing a guarded write; false if
 *     {@code LaterWrites} has proved that no write is missing
 */
public record Passage(
        Term term,
        Mark mark,
        boolean isGuardsOwn,
        boolean mayHaveSnapshot,
        boolean takesOver,
        boolean mayOutdateReads) {}
