package io.mandate.verify.simulation.shared;

import io.mandate.election.Term;
import io.mandate.testkit.time.VirtualScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks E9: no two terms of one election are valid at one instant of true time. It asks the terms, as their holders
 * would, and knows nothing of the store.
 *
 * <p>A term is valid without a gap from its begin to its end. So it is enough to ask the earlier terms when one begins,
 * also those of paused processes, and to see that no term is found valid again after a later one was.
 */
public final class TermChecker {
    /** The exception that early take-over makes. */
    public interface Deposals {
        /** Whether the terms of a process may have successors now, although they are valid. */
        boolean mayBeDeposed(VirtualScheduler holder);

        /** A term of such a process is valid together with a later one. */
        default void deposed(VirtualScheduler holder) {}
    }

    private record Held(VirtualScheduler process, Term term) {}

    private final Violations violations;
    private final Preemptions preemptions;
    private final Predicate<Term> takenByOperator;
    private final Deposals deposals;
    /** The terms of each election that were valid when the last one began, which is at the end. */
    private final Map<String, List<Held>> valid = new HashMap<>();

    private int terms;

    /**
     * @param takenByOperator whether an operator has deleted the key of a term, which its holder cannot know at once
     */
    public TermChecker(Violations violations, Preemptions preemptions, Predicate<Term> takenByOperator) {
        this(violations, preemptions, takenByOperator, holder -> false);
    }

    public TermChecker(
            Violations violations, Preemptions preemptions, Predicate<Term> takenByOperator, Deposals deposals) {
        this.deposals = deposals;
        this.violations = violations;
        this.preemptions = preemptions;
        this.takenByOperator = takenByOperator;
    }

    public int terms() {
        return terms;
    }

    /** Whether a term is valid at this instant: no time passes while it is asked. */
    public boolean isValid(VirtualScheduler process, Term term) {
        // Read the deadline first, because checking a term after its deadline would end it.
        return preemptions.without(() -> term.deadline().isAfter(process.now().wallTime())
                && !term.remaining().isZero());
    }

    /**
     * A term was handed to its holder.
     *
     * @return whether it is valid
     */
    public boolean began(VirtualScheduler process, Term term) {
        terms++;
        if (!isValid(process, term)) {
            return false;
        }
        if (!takenByOperator.test(term)) {
            List<Held> others = valid.computeIfAbsent(term.election(), election -> new ArrayList<>());
            others.removeIf(other -> takenByOperator.test(other.term) || !isValid(other.process, other.term));
            for (Held other : others) {
                // A deposed holder may be handed its term after the next one has begun.
                VirtualScheduler earlier = other.term.token() < term.token() ? other.process : process;
                if (deposals.mayBeDeposed(earlier)) {
                    deposals.deposed(earlier);
                    continue;
                }
                long millis = preemptions.without(other.term::remaining).toMillis();
                violations.add("E9: " + term + " is valid while " + other.term + " has " + millis + " ms left");
            }
            others.add(new Held(process, term));
        }
        return true;
    }

    /** The holder of a term has found it valid at this instant. */
    public void foundValid(Term term) {
        List<Held> others = valid.getOrDefault(term.election(), List.of());
        Term last = others.isEmpty() ? term : others.getLast().term;
        if (last.token() > term.token() && !takenByOperator.test(term)) {
            violations.add("E9: " + term + " is still valid after " + last + " was");
        }
    }
}
