package io.mandate.election;

/**
 * The leader of an election at one moment. Use it to display or contact the leader, and never to decide whether to
 * write: the leader may have changed already.
 *
 * @param candidate the name of the leading candidate
 * @param token the fencing token of the leader's term
 * @apiNote For applications.
 */
public record Leader(String candidate, long token) {}
