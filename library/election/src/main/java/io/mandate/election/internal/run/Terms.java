package io.mandate.election.internal.run;

import io.mandate.election.Term;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The terms of nested calls, as the innermost call sees them. Immutable.
 *
 * @param nested the terms of leaders and of locks, the outermost first
 * @param lasting the work that goes on after its term, once for each term, and the outermost first
 * @param cleansUp whether the work stops beans or tells listeners of a term's end, so that its calls must not throw
 *     because of that end
 */
public record Terms(List<Term> nested, List<Lasting> lasting, boolean cleansUp) {
    static final Terms NONE = new Terms(List.of(), List.of(), false);

    public Optional<Term> innermost() {
        return nested.isEmpty() ? Optional.empty() : Optional.of(nested.getLast());
    }

    /** Returns the innermost term of the election or lock with this name. */
    public Optional<Term> of(String election) {
        return find(election::equals);
    }

    /** Returns the innermost term whose election has a name that passes the test. */
    public Optional<Term> find(Predicate<String> isElection) {
        return nested.reversed().stream()
                .filter(term -> isElection.test(term.election()))
                .findFirst();
    }

    /** Whether the innermost lasting work, if there is any, still goes on. */
    public boolean areLasting() {
        return !lasting.isEmpty() && lasting.getLast().goesOn();
    }

    /** Returns the innermost lasting work of an election that still goes on. */
    public Optional<Lasting> lastingIn(String election) {
        return lasting.reversed().stream()
                .filter(work -> work.term().election().equals(election) && work.goesOn())
                .findFirst();
    }

    /** Returns the run of a job in this term, if this is the run's own work and still goes on. */
    public Optional<Lasting> runIn(Term term) {
        return lastingOf(term).filter(work -> work.kind() != Lasting.Kind.CALL && work.goesOn());
    }

    private Optional<Lasting> lastingOf(Term term) {
        return lasting.stream().filter(work -> work.term() == term).findFirst();
    }

    /** Returns these terms, and the given one as the innermost. */
    public Terms with(Term term) {
        return !nested.isEmpty() && nested.getLast() == term
                ? this
                : new Terms(Stream.concat(nested.stream(), Stream.of(term)).toList(), lasting, cleansUp);
    }

    public Terms cleaningUp() {
        return new Terms(nested, lasting, true);
    }

    /** Returns these terms for another thread, which keeps its own lasting work if they have none. */
    public Terms over(Terms ofThread) {
        return lasting.isEmpty() ? withLasting(ofThread.lasting) : this;
    }

    /** Returns these terms with one more call of lasting work. A call within a run belongs to that run. */
    Terms withLastingCall(Term term, Lasting.Kind kind, AtomicBoolean hasReturned) {
        Lasting work = lastingOf(term).orElse(new Lasting(term, kind, List.of()));
        return withLasting(
                Stream.concat(lasting.stream().filter(other -> other != work), Stream.of(work.with(hasReturned)))
                        .toList());
    }

    /** Returns these terms of an executor's thread, with the lasting work that has handed it a task. */
    public Terms forTaskOf(Terms giver) {
        return withLasting(giver.lasting.stream()
                .map(work -> lastingOf(work.term()).filter(work::equals).orElseGet(work::forTask))
                .toList());
    }

    private Terms withLasting(List<Lasting> work) {
        return new Terms(nested, work, cleansUp);
    }
}
