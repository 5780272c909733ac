package io.mandate.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RaftLogTest {
    private static final long MEMORY_BYTES = 1 << 20;
    private static final Configuration MEMBERS = Configuration.ofVoters(1, 2, 3);

    /** A log whose entries have these terms, from index 1 on. */
    private static RaftLog log(long memoryBytes, long... terms) {
        return new RaftLog(Snapshot.initial(MEMBERS), entries(1, terms), memoryBytes);
    }

    private static List<Entry> entries(long first, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (long term : terms) {
            long index = first + entries.size();
            entries.add(new Entry(index, term, new Text(index + "/" + term)));
        }
        return entries;
    }

    @Test
    void aConflictReplacesTheRestOfTheLogAndWhatWasDurable() {
        RaftLog log = log(MEMORY_BYTES, 1, 1, 2, 2);
        log.merge(entries(2, 1, 3));
        assertThat(log.last()).isEqualTo(new Position(3, 3));
        assertThat(log.durableIndex()).isEqualTo(2);
        assertThat(log.handEntries(1)).containsExactlyElementsOf(entries(3, 3));
        assertThat(log.handEntries(2)).isEmpty();
        log.persisted(1);
        assertThat(log.durableIndex()).isEqualTo(3);
    }

    /** Otherwise this member would acknowledge an entry that it never wrote. */
    @Test
    void aWriteThatWasOvertakenMakesNothingLaterDurable() {
        RaftLog log = log(MEMORY_BYTES, 1);
        log.merge(entries(2, 2, 2, 2));
        log.handEntries(1);
        log.merge(entries(3, 3, 3));
        log.handEntries(2);
        log.persisted(1);
        assertThat(log.durableIndex()).isEqualTo(2);
        log.persisted(2);
        assertThat(log.durableIndex()).isEqualTo(4);
    }

    @Test
    void aCommittedEntryIsNeverReplaced() {
        RaftLog log = log(MEMORY_BYTES, 1, 1, 2);
        log.commit(2);
        assertThatThrownBy(() -> log.merge(entries(2, 3))).isInstanceOf(AssertionError.class);
        assertThat(log.isContradictedBy(new Position(2, 9))).isTrue();
        assertThat(log.isContradictedBy(new Position(3, 9))).isFalse();
        log.compact(2);
        assertThat(log.isContradictedBy(new Position(1, 1))).isFalse();
        assertThat(log.isContradictedBy(new Position(1, 2))).isTrue();
        assertThat(log.isContradictedBy(new Position(2, 2))).isTrue();
        assertThatThrownBy(() -> log.commit(4)).isInstanceOf(AssertionError.class);
    }

    @Test
    void positionsThatMayBeEqualAreFoundATermAtATime() {
        RaftLog log = log(MEMORY_BYTES, 1, 1, 4, 4, 5, 5, 6, 6);
        assertThat(log.lastWithin(new Position(100, 9))).isEqualTo(new Position(8, 6));
        assertThat(log.lastWithin(new Position(8, 4))).isEqualTo(new Position(4, 4));
        assertThat(log.lastWithin(new Position(8, 3))).isEqualTo(new Position(2, 1));
        log.commit(5);
        log.compact(5);
        assertThat(log.lastWithin(new Position(8, 3))).as("committed").isEqualTo(new Position(5, 5));
    }

    @Test
    void theNewestEntriesStayInMemoryWithinTheLimit() {
        int bytes = entries(1, 1).get(0).bytes();
        RaftLog log = log(3L * bytes, 1, 1, 1, 1, 1, 1, 1, 1, 1);
        assertThat(log.isInMemory(6)).isFalse();
        assertThat(log.isInMemory(7)).isTrue();
        log.commit(9);
        assertThat(log.committed(5)).as("in the caller's log").isEmpty();
        assertThat(log.committed(7)).hasSize(3);
        assertThat(log.entries(7, 1)).as("at least one").hasSize(1);
        assertThat(log.entries(7, 2L * bytes)).hasSize(2);
    }

    @Test
    void entriesThatAreNotDurableOrNotCommittedStayInMemory() {
        RaftLog log = log(1, 1);
        log.merge(entries(2, 1, 1, 1));
        assertThat(log.handEntries(1)).hasSize(3);
        log.commit(3);
        log.persisted(1);
        assertThat(log.isInMemory(3)).isFalse();
        assertThat(log.isInMemory(4)).isTrue();
        assertThat(log.uncommittedBytes()).isPositive();
    }

    @Test
    void theConfigurationFollowsTheLogAndReturnsWithATruncation() {
        RaftLog log = log(MEMORY_BYTES, 1, 1);
        Configuration four = MEMBERS.withVoter(4);
        log.append(2, four);
        assertThat(log.configuration()).isEqualTo(four);
        assertThat(log.configurationAt(2)).isEqualTo(MEMBERS);
        log.merge(entries(3, 3));
        assertThat(log.configuration()).isEqualTo(MEMBERS);
        log.append(3, four);
        log.commit(4);
        log.compact(4);
        assertThat(log.configuration()).isEqualTo(four);
        assertThat(log.configurationAt(4)).isEqualTo(four);
    }

    @Test
    void aSnapshotReplacesEverythingAndIsDurableWhenItIsWritten() {
        RaftLog log = log(MEMORY_BYTES, 1, 1);
        Snapshot snapshot = new Snapshot(new Position(100, 7), MEMBERS.without(3));
        log.restore(snapshot);
        log.handSnapshot(1);
        assertThat(log.last()).isEqualTo(snapshot.last());
        assertThat(log.committedIndex()).isEqualTo(100);
        assertThat(log.configuration()).isEqualTo(snapshot.configuration());
        assertThat(log.durableIndex()).isZero();
        log.persisted(1);
        assertThat(log.durableIndex()).isEqualTo(100);
        log.merge(entries(101, 7));
        assertThat(log.lastIndex()).isEqualTo(101);
    }
}
