package io.mandate.raft;

/**
 * What the caller replicates. The core passes it on and never looks into it; the object that was proposed is the one
 * that is committed on the same member, unless it restarts.
 */
public non-sealed interface Command extends Content {}
