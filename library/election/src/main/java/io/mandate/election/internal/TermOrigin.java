package io.mandate.election.internal;

import java.util.List;

/**
 * Where the token of a term comes from. Guards need that because two stores, or two histories of one store, can issue
 * the same token.
 *
 * <p>A <em>counter</em> is what issues the tokens of an election: its store, from the first term or the last move on.
 *
 * @param creation the version at which the term's key was created; the token, unless the election was moved
 * @param writer the id of the counter, and below it {@value #TERM_BITS} random bits of the term; 0 for a term that is
 *     in no store
 * @param since no token of the counter is smaller
 * @param formerElections the names that the election has had, its present one included; empty if it was never moved
 */
public record TermOrigin(long creation, long writer, long since, List<String> formerElections) {
    /** Both parts of a writer have to fit into the version of a database's fence, which has no other room. */
    public static final int TERM_BITS = 25;

    /** The largest id of a counter. It has 14 bits; 0 stands for an unknown counter. */
    public static final int COUNTER_MAX = 16_000;

    /**
     * The ids above {@link #COUNTER_MAX} up to this one are those of the test kit's in-memory stores. Their terms have
     * no random bits, so that the store of a later test can issue the same terms again.
     */
    public static final int TEST_COUNTER_MAX = 16_256;

    public TermOrigin {
        formerElections = List.copyOf(formerElections);
    }

    /** Returns the origin of a term that is in no store. Guards compare only its token. */
    public static TermOrigin none(long token) {
        return new TermOrigin(token, 0, token, List.of());
    }

    /** Returns a writer of this counter. Its low bits are at least 2, so it is neither of the constants of a fence. */
    public static long writer(int counter, long random) {
        return (long) counter << TERM_BITS
                | 2 + Math.floorMod(counter > COUNTER_MAX ? 0 : random, (1L << TERM_BITS) - 2);
    }

    /** Returns the id of a writer's counter; 0 if it is unknown. */
    public static int counterOf(long writer) {
        return (int) (writer >>> TERM_BITS);
    }

    /** Whether a name is that of an election, or of a partition, a spread job or a lock below it. */
    public static boolean isWithin(String inner, String outer) {
        return inner.equals(outer) || inner.startsWith(outer + "/");
    }

    /** Whether this term may take a resource whose last write came from another election, with this token. */
    public boolean inherits(String election, long token) {
        return since > token && formerElections.stream().anyMatch(former -> isWithin(election, former));
    }

    /**
     * Whether the last write of a resource came from another counter that this one has not replaced. Counting up never
     * changes the answer, so two stores cannot take a resource from each other in turn.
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
