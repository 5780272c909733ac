package io.mandate.example.guard;

import io.mandate.election.guard.Fence;
import java.util.Map;

/** What the service keeps under one name, and replaces as a whole. */
record Document(String text, Fence fence, Map<String, String> operations) {
    static final Document EMPTY = new Document("", Fence.NONE, Map.of());
}
