package io.mandate.raft;

/**
 * An application's command in the Raft log, which is opaque to the core. On the member that proposed it, the very same
 * object is returned when it is committed, unless the member restarts.
 */
public non-sealed interface Command extends Content {}
