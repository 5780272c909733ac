package io.mandate.election.spi.jdbc;

/**
 * How the session guard has kept a replaced leader from committing on a connection.
 *
 * @apiNote For integrations.
 */
public enum SessionUse {
    /** The server takes no writes, or has made the user read-only, so the session needed no fence. */
    REPLICA,
    /** The user could not use the fence, so the session was read-only while it was borrowed. */
    READ_ONLY,
    /** The session has passed the fence, and had a mark by which a successor would have found it. */
    FENCED
}
