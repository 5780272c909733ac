package io.mandate.election;

import java.time.Instant;
import java.util.Optional;

/**
 * An entry in the history of an election: a past or current term, as its leader recorded it in the store. All times are
 * by the wall clock of that leader.
 *
 * @param token the fencing token of the term
 * @param candidate the name of the leader
 * @param from when the term began
 * @param to when the leader noticed the end of the term, which after a pause can be later than the beginning of the
 *     next term; empty while the term lasts, and also if its end could not be recorded
 * @param why the reason why the term ended; empty whenever {@code to} is empty
 * @apiNote For applications.
 */
public record TermRecord(long token, String candidate, Instant from, Optional<Instant> to, Optional<TermEnd> why) {}
