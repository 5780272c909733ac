package io.mandate.election.internal;

import java.util.List;

/**
 * Identifies where the fencing token of a term was issued. Guards need this because two stores, or one store before and
 * after a restore, can issue the same token.
 *
 * <p>A <em>counter</em> is one sequence of tokens, with an id. An election uses the counter of its store, and gets a
 * new counter whenever it is moved to another store or name.
 *
 * @param creation the version at which the term's key was created; the token, unless the election was moved
 * @param writer identifies the term: the counter's id, followed by {@value #TERM_BITS} random bits; 0 for a term that
 *     is in no store
 * @param since a lower bound of all tokens that the term's counter issues
 * @param formerElections the names that the election has had, including its present name; empty if it was never moved
 */
public record TermOrigin(long creation, long writer, long since, List<String> formerElections) {
    /** The number of random bits in a writer. With the counter's id, they must fit a fence row's version column. */
    public static final int TERM_BITS = 25;

    /** The largest id of a counter. It has 14 bits; 0 stands for an unknown counter. */
    public static final int COUNTER_MAX = 16_000;

    /**
     * The largest counter id of the test kit's in-memory stores, which use the ids above {@link #COUNTER_MAX}. Their
     * terms have no random bits, so that the store of a later test can issue the same terms again.
     */
    public static final int TEST_COUNTER_MAX = 16_256;

    public TermOrigin {
        formerElections = List.copyOf(formerElections);
    }

    /** Returns the origin of a term that is in no store. Guards compare only its token. */
    public static TermOrigin none(long token) {
        return new TermOrigin(token, 0, token, List.of());
    }

    /**
     * Returns a writer, the id of one term, for this counter. Its low bits are at least 2, so that it differs from
     * {@code Fence.WRITER_NOT_KEPT} (0) and {@code Fence.WRITER_UNKNOWN} (1).
     */
    public static long writer(int counter, long random) {
        return (long) counter << TERM_BITS
                | 2 + Math.floorMod(counter > COUNTER_MAX ? 0 : random, (1L << TERM_BITS) - 2);
    }

    /** Returns the id of a writer's counter; 0 if it is unknown. */
    public static int counterOf(long writer) {
        return (int) (writer >>> TERM_BITS);
    }

    /**
     * Whether {@code inner} is the election {@code outer}, or a partition, a spread job or a lock below that election.
     */
    public static boolean isWithin(String inner, String outer) {
        return inner.equals(outer) || inner.startsWith(outer + "/");
    }

    /**
     * Whether this term may take over a resource that the given election last wrote with the given token. That is so if
     * the given election is a former name of this term's election or lies below such a name, and the token is smaller
     * than {@link #since}.
     */
    public boolean inherits(String election, long token) {
        return since > token && formerElections.stream().anyMatch(former -> isWithin(election, former));
    }

    /**
     * Whether the last write of a resource came from another counter that this term's counter has not replaced, which
     * means that the write's token is at least {@link #since}. The comparison uses {@code since} and not this term's
     * token, so the answer does not change as a store issues larger tokens. Two stores therefore cannot take a resource
     * from each other in turn.
     */
    public boolean isForeignTo(long lastWriter, long token) {
        return hasOtherCounterThan(lastWriter) && since <= token;
    }

    /** Whether the counters of this term and of a writer are both known, and differ. */
    public boolean hasOtherCounterThan(long lastWriter) {
        int own = counterOf(writer);
        int other = counterOf(lastWriter);
        return own != 0 && other != 0 && own != other;
    }
}
