package io.mandate.testkit.job;

import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The statements that the application has sent in one run, with the database's answers and the guards under which they
 * have committed. The statements of guards and of id generators are left out.
 *
 * <p>Two processes that get the same answers send the same statements. So if a successor leaves out a write of another
 * run although all its answers agree with that run's, something outside the database must have caused the omission.
 * Thread-safe.
 */
final class Trace {
    /** The protection that a statement's transaction had when it committed, from the weakest to the strongest. */
    enum Cover {
        NONE,
        /** A guard has used the connection, as a session guard does to mark it. */
        SESSION,
        FENCE,
        /** A fence, and a guard's record that prevents a repetition. */
        RECORD
    }

    /** The maximum number of values of one answer that are recorded and compared. */
    private static final int VALUES_MAX = 10_000;

    private record Value(int hash, boolean isTime) {}

    /** One statement. */
    static final class Entry {
        final Step step;

        /** The protection with which the statement's transaction has committed, or null until it has. */
        volatile @Nullable Cover cover;

        /** The counts and values that the application has fetched. */
        private final List<Value> answer = new ArrayList<>();

        private Entry(Step step) {
            this.step = step;
        }

        synchronized void answered(@Nullable Object value) {
            if (answer.size() < VALUES_MAX) {
                answer.add(new Value(
                        Arrays.deepHashCode(new Object[] {value}), value instanceof Date || value instanceof Temporal));
            }
        }

        private synchronized List<Value> answer() {
            return List.copyOf(answer);
        }

        /**
         * Finds the same statement in another run: by its SQL, or else by its place in the code, because literals can
         * make the SQL differ between runs.
         */
        private Optional<Entry> counterpartIn(List<Entry> others) {
            return others.stream()
                    .filter(other -> other.step.sql().equals(step.sql()))
                    .findFirst()
                    .or(() -> others.stream()
                            .filter(other ->
                                    other.step.caller().equals(step.caller()) && other.step.writes() == step.writes())
                            .findFirst());
        }

        /**
         * Returns whether both statements got the same answer. Only the common prefix is compared, because a run that
         * was stopped has fetched only the beginning of its answer.
         */
        private boolean agreesWith(Entry other, boolean ignoresTimes) {
            List<Value> own = answer();
            List<Value> others = other.answer();
            return IntStream.range(0, Math.min(own.size(), others.size()))
                    .allMatch(i -> own.get(i).equals(others.get(i))
                            || (ignoresTimes && own.get(i).isTime && others.get(i).isTime));
        }

        private boolean isUndeclaredWrite() {
            return step.writes() && !step.isDeclared();
        }
    }

    private final List<Entry> entries = new ArrayList<>();
    private volatile boolean hasRecord;

    synchronized Entry add(Step step) {
        Entry entry = new Entry(step);
        entries.add(entry);
        return entry;
    }

    /** Notes that a transaction of this run has committed with a guard's record of an operation. */
    void recorded() {
        hasRecord = true;
    }

    synchronized void clear() {
        entries.clear();
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }

    /** Whether the run has sent nothing but writes, which therefore depend on no query. */
    boolean onlyWrites() {
        return entries().stream().allMatch(entry -> entry.step.writes());
    }

    /** Whether a statement has committed with this cover or a better one. */
    boolean has(Cover least) {
        return anyCommitted(entry -> true, cover -> cover.compareTo(least) >= 0);
    }

    /** Whether a write has committed with less than this cover, and was not declared as unguarded. */
    boolean writesWithout(Cover least) {
        return anyCommitted(Entry::isUndeclaredWrite, cover -> cover.compareTo(least) < 0);
    }

    private boolean anyCommitted(Predicate<Entry> statement, Predicate<Cover> covered) {
        return entries().stream().filter(statement).anyMatch(entry -> {
            Cover cover = entry.cover;
            return cover != null && covered.test(cover);
        });
    }

    /**
     * Returns a statement that a successor of this run has left out, although no answer of the database explains the
     * omission. Returns empty if there is no such statement.
     *
     * @param sent the entries of this run up to the point where it was stopped
     * @param usual an undisturbed run, which shows how this run would have gone on
     */
    Optional<Step> leftOutBy(Trace successor, List<Entry> sent, Trace usual) {
        // Ignore differing timestamps until this run has committed a write, because only the clock can cause them.
        boolean ignoresTimes = !anyCommitted(entry -> entry.step.writes(), cover -> true);
        if (!hasRecord) {
            return successor
                    .leavesOut(sent, entry -> true, ignoresTimes)
                    .or(() -> successor.leavesOut(usual.entries(), entry -> true, ignoresTimes));
        }
        // Expect only the recorded work that this run has not committed. A guard's record justifies skipping its work,
        // and whatever follows from that work, such as a listener's write.
        Predicate<Entry> isRecorded = entry -> entry.cover == Cover.RECORD;
        List<Entry> due = new ArrayList<>(usual.entries());
        long done = entries().stream().filter(isRecorded).count();
        due.removeAll(due.stream().filter(isRecorded).limit(done).toList());
        return successor.leavesOut(due, isRecorded, ignoresTimes);
    }

    /**
     * Returns a statement of the other run that this run has left out, although both began after the same set-up and no
     * answer of the database explains the omission.
     */
    Optional<Step> leavesOut(Trace other) {
        return leavesOut(other.entries(), entry -> true, true);
    }

    private Optional<Step> leavesOut(List<Entry> others, Predicate<Entry> counts, boolean ignoresTimes) {
        List<Entry> left = new ArrayList<>(others);
        List<Entry> own = entries();
        for (Entry entry : own) {
            Optional<Entry> same = entry.counterpartIn(left);
            // Report nothing if the database gave a different answer, or answered an extra query, because that may
            // explain an omission. An extra write, such as a note that the run is skipped, gives the run no
            // information.
            if (!same.map(other -> entry.agreesWith(other, ignoresTimes)).orElse(entry.step.writes())) {
                return Optional.empty();
            }
            same.ifPresent(left::remove);
        }
        // Report a missing query only if the run sent nothing at all, because a harmless cache may have answered it.
        List<Entry> missing = left.stream().filter(counts).toList();
        return missing.stream()
                .filter(Entry::isUndeclaredWrite)
                .findFirst()
                .or(() -> missing.stream()
                        .filter(entry -> own.isEmpty() && !entry.step.isDeclared())
                        .findFirst())
                .map(entry -> entry.step);
    }
}
