package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * A member's log: which entries it has, which of them are durable, which are committed. The newest ones are in memory;
 * the caller has all of them on disk.
 */
final class RaftLog {
    /** A configuration, and the index of its entry. */
    private record ConfigurationEntry(long index, Configuration configuration) {}

    /** Entries up to {@code lastIndex} that the caller was told to persist with the {@link Ready} of that number. */
    private record Write(long number, long lastIndex) {}

    private final long memoryBytesMax;
    private Position start;
    private final TermRuns terms;
    private final RecentEntries recent;

    /** The configuration at the start of the log, followed by those in its entries. */
    private final List<ConfigurationEntry> configurations = new ArrayList<>();

    private long lastIndex;
    private long committedIndex;
    private long durableIndex;
    private long handedIndex;

    /** The index up to which the log was known to be committed before the member restarted. */
    private long recalledIndex;

    private final Deque<Write> writes = new ArrayDeque<>();

    /** Creates the log with the entries after a snapshot, which are durable. */
    RaftLog(Snapshot snapshot, Iterable<Entry> durable, long memoryBytesMax) {
        this.memoryBytesMax = memoryBytesMax;
        this.start = snapshot.last();
        this.terms = new TermRuns(start);
        this.recent = new RecentEntries(start.index() + 1);
        this.lastIndex = start.index();
        this.committedIndex = start.index();
        configurations.add(new ConfigurationEntry(start.index(), snapshot.configuration()));
        for (Entry entry : durable) {
            add(entry);
            recent.evict(memoryBytesMax, lastIndex);
        }
        this.durableIndex = lastIndex;
        this.handedIndex = lastIndex;
    }

    /** Asserts the invariants of the log's indexes, which hold between any two calls. */
    private void checkIndexes() {
        check(
                start.index() <= committedIndex,
                "the log starts at %d, after the committed index %d",
                start.index(),
                committedIndex);
        check(committedIndex <= lastIndex, "entry %d is committed, but the log ends at %d", committedIndex, lastIndex);
        check(
                durableIndex <= handedIndex,
                "entry %d is durable, but only %d was to be written",
                durableIndex,
                handedIndex);
        check(handedIndex <= lastIndex, "entry %d was to be written, but the log ends at %d", handedIndex, lastIndex);
        check(
                recent.first() > start.index(),
                "entry %d is in memory, but the log starts after %d",
                recent.first(),
                start.index());
        long firstConfigured = configurations.getFirst().index();
        check(
                firstConfigured == start.index(),
                "the first configuration is that of entry %d, but the log starts at %d",
                firstConfigured,
                start.index());
        long lastConfigured = configurations.getLast().index();
        check(
                lastConfigured <= lastIndex,
                "the configuration is that of entry %d, but the log ends at %d",
                lastConfigured,
                lastIndex);
    }

    private void add(Entry entry) {
        check(entry.index() == lastIndex + 1, "entry %d follows entry %d", entry.index(), lastIndex);
        terms.add(entry.index(), entry.term());
        recent.add(entry);
        lastIndex = entry.index();
        if (entry.content() instanceof Configuration configuration) {
            configurations.add(new ConfigurationEntry(entry.index(), configuration));
        }
    }

    /** The position before the first entry. */
    Position start() {
        return start;
    }

    Position last() {
        return new Position(lastIndex, lastTerm());
    }

    long lastTerm() {
        return terms.termAt(lastIndex);
    }

    long lastIndex() {
        return lastIndex;
    }

    long committedIndex() {
        return committedIndex;
    }

    /** Returns the index up to which the log is durable. */
    long durableIndex() {
        return durableIndex;
    }

    boolean isDurable(long index) {
        return index <= durableIndex;
    }

    /** Returns the position of the entry at an index, which must be between the log's start and its end. */
    Position position(long index) {
        check(index <= lastIndex, "the term of entry %d is asked for, but the log ends at %d", index, lastIndex);
        return new Position(index, terms.termAt(index));
    }

    /** As {@link #position}, but {@link Position#ZERO} for an entry before the log's start. */
    Position positionIfKept(long index) {
        return index < start.index() ? Position.ZERO : position(index);
    }

    /** The latest configuration, committed or not (§4.1). */
    Configuration configuration() {
        return configurations.getLast().configuration();
    }

    /**
     * Whether a member may campaign: it is a voter, or it was one before the latest configuration and that
     * configuration is not committed yet. Until then the others may need it, because it may be the only member that has
     * the entry (§4.2.2).
     */
    boolean mayStand(long member) {
        int latest = configurations.size() - 1;
        return configurations.get(latest).configuration().isVoter(member)
                || (!isConfigurationCommitted()
                        && latest > 0
                        && configurations.get(latest - 1).configuration().isVoter(member));
    }

    /** All members that {@linkplain #mayStand may campaign}, some of them twice. */
    Stream<Long> candidates() {
        return configurations.stream()
                .skip(Math.max(0, configurations.size() - 2))
                .flatMap(entry -> entry.configuration().voters().stream())
                .filter(this::mayStand);
    }

    boolean isConfigurationCommitted() {
        return configurations.getLast().index() <= committedIndex;
    }

    /** Whether the log has the entry at a position, and no configuration after it. */
    boolean hasSameMembersSince(Position position) {
        return has(position) && configurations.getLast().index() <= position.index();
    }

    /** The configuration in force at an entry from the log's start on. */
    Configuration configurationAt(long index) {
        int latest = configurations.size() - 1;
        while (latest > 0 && configurations.get(latest).index() > index) {
            latest--;
        }
        return configurations.get(latest).configuration();
    }

    /** The bytes of the entries that are not committed. */
    long uncommittedBytes() {
        return recent.bytes(committedIndex + 1, lastIndex + 1);
    }

    /** Appends a new entry, which only a leader does. */
    void append(long term, Content content) {
        add(new Entry(lastIndex + 1, term, content));
    }

    /**
     * Whether a leader's entries can follow {@code previous} (§3.5): whether this log is equal to the leader's up to
     * it.
     */
    boolean matches(Position previous) {
        return has(previous);
    }

    /** Takes an index up to which this log was known to be committed before a restart. */
    void recallCommitted(long index) {
        recalledIndex = Math.max(recalledIndex, Math.min(index, lastIndex));
    }

    /** The last entry that no leader may replace. */
    Position lastCommitted() {
        return position(Math.max(committedIndex, recalledIndex));
    }

    /**
     * Whether another log that has an entry at {@code other} must lack a committed entry of this log. Before this log's
     * start only the term can be compared, which works because terms never decrease within a log.
     */
    boolean isContradictedBy(Position other) {
        if (other.index() > Math.max(committedIndex, recalledIndex)) {
            return false;
        }
        return other.index() < start.index() ? other.term() > start.term() : !other.equals(position(other.index()));
    }

    /** Whether the log has an entry, or had it before its start. */
    boolean has(Position position) {
        return position.index() <= start.index()
                || (position.index() <= lastIndex && terms.termAt(position.index()) == position.term());
    }

    /** Takes over a leader's entries, which follow a position that {@linkplain #matches matches}. */
    void merge(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() > lastIndex) {
                add(entry);
            } else if (entry.index() > start.index() && conflicts(entry)) {
                truncateFrom(entry.index());
                add(entry);
            }
            check(
                    entry.index() <= start.index() || terms.termAt(entry.index()) == entry.term(),
                    "the log lacks the leader's entry %d of term %d",
                    entry.index(),
                    entry.term());
        }
    }

    /**
     * Whether this log has a different entry at the same index. Only then is the log truncated: the entries after a
     * matching one stay, because the leader's message may be an old one.
     */
    private boolean conflicts(Entry entry) {
        return terms.termAt(entry.index()) != entry.term();
    }

    private void truncateFrom(long index) {
        check(index > committedIndex, "entry %d is committed and must not be replaced", index);
        terms.truncateFrom(index);
        recent.truncateFrom(index);
        configurations.removeIf(entry -> entry.index() >= index);
        lastIndex = index - 1;
        durableIndex = Math.min(durableIndex, lastIndex);
        handedIndex = Math.min(handedIndex, lastIndex);
        List<Write> shortened = writes.stream()
                .map(write -> new Write(write.number(), Math.min(write.lastIndex(), lastIndex)))
                .toList();
        writes.clear();
        writes.addAll(shortened);
        checkIndexes();
    }

    /**
     * Returns the last position at which this log may match another log that ends at {@code other}, or differs from
     * this one there. It skips a whole term at a time (§3.5).
     */
    Position lastWithin(Position other) {
        long index = Math.min(other.index(), lastIndex);
        return index <= start.index() ? start : position(terms.lastIndexWithin(index, other.term()));
    }

    void commit(long index) {
        check(index <= lastIndex, "entry %d cannot be committed: the log ends at %d", index, lastIndex);
        committedIndex = Math.max(committedIndex, index);
    }

    /**
     * Returns the entries that the caller has not yet been told to persist, and assigns them to the {@link Ready} with
     * this number. They replace everything in the caller's log from the first one's index on.
     */
    List<Entry> handEntries(long number) {
        if (handedIndex == lastIndex) {
            return List.of();
        }
        List<Entry> entries = recent.range(handedIndex + 1, lastIndex + 1, Long.MAX_VALUE);
        handedIndex = lastIndex;
        writes.add(new Write(number, lastIndex));
        checkIndexes();
        return entries;
    }

    boolean hasUnhandedEntries() {
        return handedIndex != lastIndex;
    }

    /** Everything up to the {@link Ready} of this number is on the disk. */
    void persisted(long number) {
        while (!writes.isEmpty() && writes.getFirst().number() <= number) {
            durableIndex = Math.max(durableIndex, writes.removeFirst().lastIndex());
        }
        recent.evict(memoryBytesMax, Math.min(durableIndex, committedIndex) + 1);
        checkIndexes();
    }

    /** Whether the entries from {@code index} on are in memory. */
    boolean isInMemory(long index) {
        return index >= recent.first();
    }

    /** Entries in memory, from {@code from} on, up to {@code bytesMax} but at least one if there is one. */
    List<Entry> entries(long from, long bytesMax) {
        return recent.range(from, lastIndex + 1, bytesMax);
    }

    /**
     * Returns the committed and durable entries from {@code from} on; empty if the entry at {@code from} is not in
     * memory.
     */
    List<Entry> committed(long from) {
        long end = Math.min(committedIndex, durableIndex) + 1;
        return isInMemory(from) && from < end ? recent.range(from, end, Long.MAX_VALUE) : List.of();
    }

    /** The bytes of the entries from {@code from} to before {@code to} that are in memory. */
    long bytes(long from, long to) {
        return recent.bytes(from, to);
    }

    /** Drops the committed entries up to {@code index}, which a snapshot contains. */
    void compact(long index) {
        if (index > committedIndex) {
            throw new IllegalArgumentException("entry " + index + " is not committed; " + committedIndex + " is");
        }
        if (index > start.index()) {
            Configuration configuration = configurationAt(index);
            start = position(index);
            terms.startAt(start);
            recent.dropBefore(index + 1);
            configurations.removeIf(entry -> entry.index() <= index);
            configurations.add(0, new ConfigurationEntry(index, configuration));
            checkIndexes();
        }
    }

    /** Replaces the whole log by a snapshot. */
    void restore(Snapshot snapshot) {
        check(
                snapshot.last().index() > committedIndex,
                "a snapshot that ends at %d replaces a log that is committed up to %d",
                snapshot.last().index(),
                committedIndex);
        start = snapshot.last();
        terms.reset(start);
        recent.reset(start.index() + 1);
        configurations.clear();
        configurations.add(new ConfigurationEntry(start.index(), snapshot.configuration()));
        lastIndex = start.index();
        committedIndex = lastIndex;
        handedIndex = lastIndex;
        durableIndex = 0;
        writes.clear();
        checkIndexes();
    }

    /** The snapshot that replaced the log is to be persisted with the {@link Ready} of this number. */
    void handSnapshot(long number) {
        writes.add(new Write(number, start.index()));
    }
}
