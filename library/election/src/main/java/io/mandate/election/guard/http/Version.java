package io.mandate.election.guard.http;

import io.mandate.election.guard.Fence;

/**
 * An object as it was read, with what only the guard needs to know.
 *
 * @param election that it belongs to; empty if no guard has written it
 */
record Version(StoredObject object, String election, Lineage lineage, DoneOperations operations) {
    Fence fence() {
        return new Fence(election, object.token());
    }
}
