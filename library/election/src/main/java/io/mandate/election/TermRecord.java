package io.mandate.election;

import java.time.Instant;
import java.util.Optional;

/**
 * A past or present term, as its candidate recorded it in the store. Times are by the wall clock of the leader.
 *
 * @param token the fencing token
 * @param candidate the name of the leader
 * @param from when the term began
 * @param to when the leader noticed the end of the term, which after a pause can be later than the beginning of the
 *     next; empty while it lasts, and also later if its end could not be recorded
 * @param why the reason for its end; empty with {@code to}
 */
public record TermRecord(long token, String candidate, Instant from, Optional<Instant> to, Optional<TermEnd> why) {}
