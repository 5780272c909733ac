package io.mandate.server.loop;

/**
 * Describes a thread of the node that is stuck, for example in a write to a hanging disk.
 *
 * @param thread its name
 * @param refusesClients whether the node sends its clients to other members meanwhile
 */
public record Stall(String thread, boolean refusesClients) {
    /** Describes the stall for clients and health checks. */
    public String description() {
        return "this member is stalled: its thread " + thread + " makes no progress";
    }
}
