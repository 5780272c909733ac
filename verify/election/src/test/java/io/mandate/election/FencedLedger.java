package io.mandate.election;

import io.mandate.election.guard.Fence;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A guarded resource in memory, for tests in virtual time. */
final class FencedLedger {
    record Write(String candidate, long token, Instant slot) {}

    final List<Write> writes = new ArrayList<>();
    Fence fence = Fence.NONE;

    void write(Term term, Instant slot) {
        fence = fence.admit("invoices", term);
        writes.add(new Write(term.candidate(), term.token(), slot));
    }

    /** The slots that were written, in seconds since the start. */
    List<Long> slots() {
        return writes.stream()
                .map(write -> Duration.between(VirtualFleet.START, write.slot).toSeconds())
                .toList();
    }

    /** Who has written, without repetitions in a row. */
    List<String> writers() {
        List<String> writers = new ArrayList<>();
        for (Write write : writes) {
            if (writers.isEmpty() || !writers.getLast().equals(write.candidate)) {
                writers.add(write.candidate);
            }
        }
        return writers;
    }
}
