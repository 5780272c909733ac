package io.mandate.server.loop;

/**
 * A thread of a node that makes no progress.
 *
 * @param thread its name
 * @param refusesClients whether the node sends its clients to other members meanwhile
 */
public record Stall(String thread, boolean refusesClients) {
    /** For clients and health checks. */
    public String description() {
        return "this member is stalled: its thread " + thread + " makes no progress";
    }
}
