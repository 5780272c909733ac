package io.mandate.keyspace.state;

import io.mandate.keyspace.index.Version;

/**
 * Removes the versions that a compaction has superseded, a few history entries at a time. Used only by the thread that
 * applies commands.
 *
 * <p>Only keys that changed up to the compacted revision can have superseded versions, so a pass follows the history up
 * to there: for each entry it removes the versions that are older, and for a tombstone that is the newest version of
 * its key, the key. Entries below the compacted revision are then removed from history; those at it stay, as the
 * revision can still be read and watched. The work is proportional to the number of changes.
 */
public final class Trimmer {
    private final State state;

    /** The position in history of the next entry to process. The pass ends at {@link State#cutRevision()}. */
    private long position;

    public Trimmer(State state) {
        this.state = state;
    }

    /** Processes at most {@code stepsMax} entries; returns whether more can be processed now. */
    public boolean trim(int stepsMax) {
        state.noteHeldBack();
        if (state.cutRevision() == state.trimmedRevision() && !startPass()) {
            return false;
        }
        long goal = state.cutRevision();
        for (int step = 0; step < stepsMax; step++) {
            Version version = state.history.at(position);
            if (version == null || version.modRevision() > goal) {
                state.trimmedRevision(goal);
                return goalOfNextPass() > goal;
            }
            cut(version, goal);
            position++;
        }
        return true;
    }

    private boolean startPass() {
        long before = state.cutRevision();
        if (goalOfNextPass() <= before) {
            return false;
        }
        // The revision is published first, and then the pins are read again, see Pins.
        state.cutRevision(state.compactedRevision());
        long goal = Math.max(before, goalOfNextPass());
        state.cutRevision(goal);
        position = state.history.first();
        return goal > before;
    }

    private long goalOfNextPass() {
        return Math.min(state.compactedRevision(), state.lowestPin());
    }

    private void cut(Version version, long goal) {
        Version older = version.older();
        if (older != null) {
            state.index.cutOlder(version);
            state.removed(older, false);
            state.becameOldest(version);
        }
        if (version.modRevision() < goal) {
            if (version.isTombstone() && state.index.forget(version)) {
                state.removed(version, true);
            }
            state.history.dropFirst();
        }
    }
}
