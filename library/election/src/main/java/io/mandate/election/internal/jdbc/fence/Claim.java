package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import org.jspecify.annotations.Nullable;

/**
 * A term's planned update of a resource's fence row, which records the last term that has written. A claim first
 * assumes that the row already belongs to the term. If that fails, the row is read, and {@link #judge} either refuses
 * the term or returns a claim that fits the row.
 *
 * @param mayHaveSnapshot see {@link FenceLock#mayHaveSnapshot}
 * @param readsRow whether the row is read in any case, and replaced only if it is still exactly as it was read
 * @param version the value to write into the row's version column
 * @param found the row that was read and admits the term; null if it is missing, or was not read
 * @param takes whether the term creates the row or takes it over from another term
 */
public record Claim(
        Term term,
        Marking marking,
        boolean mayHaveSnapshot,
        boolean readsRow,
        Mark mark,
        FenceVersion version,
        @Nullable FenceRow found,
        boolean takes) {
    /** What the update does if the row already has a {@link Mark} of the same term. */
    public enum Marking {
        /** Keeps the existing mark, and sets no new mark. */
        NONE,
        /** Replaces the existing mark, which an earlier transaction has left behind. */
        FIRST,
        /** Replaces the existing mark and restores it afterwards, because it may belong to an enclosing write. */
        NESTED
    }

    /** Returns a claim which assumes that the row already belongs to the term. */
    public static Claim of(Term term, Marking marking, boolean mayHaveSnapshot, boolean readsRow) {
        Mark mark = new Mark(FenceVersion.next(Fence.of(term).writer(), false));
        FenceVersion version = marking == Marking.NONE ? mark.outer : mark.own;
        return new Claim(term, marking, mayHaveSnapshot, readsRow, mark, version, null, false);
    }

    /**
     * Returns this claim with {@link Marking#FIRST}. This is for a transaction that has done nothing yet, so any mark
     * in the row must have been left by an earlier transaction.
     */
    public Claim asFirst() {
        return new Claim(term, Marking.FIRST, mayHaveSnapshot, readsRow, mark, version, found, takes);
    }

    /** An SQL condition: the row belongs to the term, and can be written without being read. */
    public Sql isRenewable(Dialect dialect) {
        return Sql.of("election = ? AND token = ? AND ", term.election(), term.token())
                .plus(version.hasSameWriter(dialect, marking != Marking.NESTED));
    }

    /** An SQL expression for the next version of a row that {@link #isRenewable}. */
    public Sql renewed(Dialect dialect) {
        return marking == Marking.NONE ? version.orDeeper(dialect) : Sql.of("?", version.bits());
    }

    /**
     * Checks the term against the row that was read, and returns the claim that fits this row. A null row is missing,
     * and will be created.
     *
     * @throws io.mandate.election.guard.GuardException as {@link Fence#admit} does
     */
    public Claim judge(String resource, @Nullable FenceRow row) {
        if (row == null || !row.fence().admit(resource, term).equals(row.fence())) {
            return new Claim(term, marking, mayHaveSnapshot, readsRow, mark, version, row, true);
        }
        FenceVersion present = FenceVersion.of(row.version());
        if (!present.isMarked() || marking == Marking.FIRST) {
            return new Claim(term, marking, mayHaveSnapshot, readsRow, mark, version, row, false);
        }
        Mark inner = new Mark(present.deeper());
        FenceVersion nested = marking == Marking.NONE ? inner.outer : inner.own;
        return new Claim(term, marking, mayHaveSnapshot, readsRow, inner, nested, row, false);
    }

    /** Whether the term is the first to own the row. */
    public boolean creates() {
        return takes && (found == null || found.token() == 0);
    }
}
