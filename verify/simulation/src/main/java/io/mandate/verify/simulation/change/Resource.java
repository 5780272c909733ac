package io.mandate.verify.simulation.change;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.verify.simulation.disk.SimulatedDisk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A guarded resource, and the judge of the order of its writes. It is a row with a {@link Fence}, or a file with a
 * {@link FileGuard}, which keeps operations. A write is one step, as it is under the lock of a database.
 */
final class Resource {
    /** The back-off allows nine in the first ten seconds. */
    private static final int REFUSED_TERMS_MAX = 12;

    private static final long REFUSALS_NANOS = 10 * Scene.SECOND;

    /** Where the tokens of a term come from, as the simulation knows it. */
    private record Place(RestorableStore store, String election) {
        @Override
        public String toString() {
            return election + " in " + store;
        }
    }

    private record Refused(Term term, long nanos) {}

    private final String name;
    private final Scene scene;
    private final @Nullable FileGuard file;
    private final Set<Term> accepted = new HashSet<>();
    /** The places that have ever lost the resource. */
    private final Set<Place> replaced = new HashSet<>();
    /** The places to which a move has begun since they last got the resource. */
    private final Set<Place> invited = new HashSet<>();

    private final Map<String, Deque<Refused>> refusals = new HashMap<>();
    private Fence fence = Fence.NONE;
    private @Nullable Term last;
    private @Nullable Place lastPlace;
    private long lastNanos;
    private boolean takenWithoutMove;

    Resource(String name, Scene scene, boolean keepsOperations) {
        this.name = name;
        this.scene = scene;
        this.file = keepsOperations
                ? FileGuard.at(new SimulatedDisk().getPath("/" + name)).withoutPlainCopy()
                : null;
    }

    boolean keepsOperations() {
        return file != null;
    }

    /**
     * Writes, or throws what the guard throws.
     *
     * @return false if the resource has had the operation before
     */
    boolean write(Instance writer, Term term, String operation) {
        try {
            boolean changed = scene.preemptions().without(() -> guarded(writer, term, operation));
            if (changed) {
                scene.trace().event(term.candidate(), "WRITES %s to %s in %s", operation, name, term);
                judge(term, new Place(writer.deployment().store(), term.election()));
            }
            return changed;
        } catch (StaleTokenException | WrongElectionException refusal) {
            refused(term);
            throw refusal;
        }
    }

    private boolean guarded(Instance writer, Term term, String operation) {
        if (file == null) {
            fence = writer.comparesOnlyTokens() ? Counters.admitByToken(fence, name, term) : fence.admit(name, term);
            return true;
        }
        boolean[] ran = {false};
        file.runOnce(term, operation, draft -> ran[0] = true);
        return ran[0];
    }

    private void judge(Term term, Place place) {
        if (!accepted.add(term) && !term.equals(last)) {
            scene.violations().add("E12: " + name + " accepts " + term + " again, after " + last);
        }
        if (last != null && lastPlace != null && !lastPlace.equals(place)) {
            replaced.add(lastPlace);
            boolean uninvited = !invited.remove(place);
            takenWithoutMove |= uninvited || !Counters.isAfterMove(term);
            boolean returns = uninvited && replaced.contains(place);
            if (returns && Counters.haveOneId(term, last)) {
                scene.count("alternations of two counters with one id");
            } else if (returns) {
                scene.violations().add("Flapping: " + place + " takes " + name + " back from " + lastPlace);
            }
        }
        last = term;
        lastPlace = place;
        lastNanos = scene.time().nanos();
        scene.count("accepted writes");
    }

    private void refused(Term term) {
        Deque<Refused> recent = refusals.computeIfAbsent(term.candidate(), candidate -> new ArrayDeque<>());
        if (!recent.isEmpty() && recent.getLast().term.equals(term)) {
            return;
        }
        scene.trace().event(term.candidate(), "is REFUSED by %s in %s", name, term);
        scene.count("refused terms");
        long nanos = scene.time().nanos();
        recent.add(new Refused(term, nanos));
        if (recent.size() > REFUSED_TERMS_MAX && nanos - recent.removeFirst().nanos < REFUSALS_NANOS) {
            scene.violations()
                    .add("Back-off: " + name + " has refused more than " + REFUSED_TERMS_MAX + " terms of "
                            + term.candidate() + " within 10 s");
        }
    }

    /** A move to this deployment begins, so its instances may get the resource once more, spread or not. */
    void invite(Deployment deployment) {
        invited.add(new Place(deployment.store(), deployment.election()));
        invited.add(new Place(deployment.store(), deployment.election() + "/jobs/" + name));
    }

    /** A change is over. Returns whether a store has got the resource without a move, by its larger tokens. */
    boolean settled() {
        boolean taken = takenWithoutMove;
        takenWithoutMove = false;
        invited.clear();
        return taken;
    }

    boolean wasWrittenAfter(long nanos) {
        return lastNanos > nanos;
    }

    /** The token that a refusal names. */
    long token() {
        return last == null ? 0 : last.token();
    }

    @Override
    public String toString() {
        return name;
    }
}
