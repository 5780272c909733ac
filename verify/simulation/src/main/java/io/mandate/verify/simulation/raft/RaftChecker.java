package io.mandate.verify.simulation.raft;

import io.mandate.raft.Entry;
import io.mandate.verify.simulation.timeline.Timeline;
import io.mandate.verify.simulation.timeline.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Sees everything that happens in a group, and finds what must not happen (thesis, figure 3.2, and §6.4). */
final class RaftChecker {
    /** @param term the latest that the member knew which applied it first: it was committed in that one or before */
    private record Applied(Entry entry, StateMachine state, long term) {}

    private record Election(long member, long nanos) {}

    private record Leadership(long member, long term) {}

    private final Timeline timeline;
    private final Map<Long, Applied> applied = new HashMap<>();
    private final TreeMap<Long, Election> elections = new TreeMap<>();

    /** When the last request of a leader and a term has arrived at any member. */
    private final Map<Leadership, Long> requestNanos = new HashMap<>();

    private long acknowledgedIndex;
    private long appliedIndex;

    RaftChecker(Timeline timeline) {
        this.timeline = timeline;
    }

    /** A member applied an entry; all members must apply the same at the same index. */
    void applied(long member, long term, Entry entry, StateMachine state) {
        Applied first = applied.putIfAbsent(entry.index(), new Applied(entry, state, term));
        if (first != null && !(first.entry().equals(entry) && first.state().equals(state))) {
            throw new Violation(
                    "State Machine Safety",
                    "member " + member + " applied " + entry + ", another one " + first.entry());
        }
        appliedIndex = Math.max(appliedIndex, entry.index());
    }

    void elected(MemberDisk log, long member, long term) {
        Election other = elections.putIfAbsent(term, new Election(member, timeline.nowNanos()));
        if (other != null && other.member() != member) {
            throw new Violation("Election Safety", "members " + other.member() + " and " + member + " lead in " + term);
        }
        if (other == null) {
            for (long index = log.firstIndex(); index <= appliedIndex; index++) {
                Entry entry = log.entry(index);
                Applied committed = applied.get(index);
                if (committed != null
                        && committed.term() < term
                        && (entry == null || entry.term() != committed.entry().term())) {
                    throw new Violation(
                            "Leader Completeness",
                            "the leader of term " + term + " has " + entry + ", committed is " + committed.entry());
                }
            }
        }
    }

    /** A leader wrote entries; it only ever appends. */
    void appended(long member, long lastIndex, Entry first) {
        if (first.index() <= lastIndex) {
            throw new Violation(
                    "Leader Append-Only", "member " + member + " leads and replaces " + first + " of " + lastIndex);
        }
    }

    /** Two logs with an entry of the same index and term are equal up to it. */
    void compare(MemberDisk one, MemberDisk other) {
        long index = Math.min(one.lastIndex(), other.lastIndex());
        long first = Math.max(one.firstIndex(), other.firstIndex());
        while (index >= first
                && one.position(index).term() != other.position(index).term()) {
            index--;
        }
        for (; index >= first; index--) {
            Entry entry = one.entry(index);
            if (entry != null && !entry.equals(other.entry(index))) {
                throw new Violation(
                        "Log Matching", entry + " and " + other.entry(index) + " are before an equal entry");
            }
        }
    }

    /**
     * A leader that wants to hand over asks a member to campaign: it must have the whole log (§3.10). A member in a
     * later term ignores the request, and a later leader may have replaced the entries that it had acknowledged.
     */
    void handedOver(MemberDisk leader, long to, MemberDisk successor) {
        if (successor.lastIndex() < leader.lastIndex() && successor.term() <= leader.term()) {
            throw new Violation(
                    "Leadership Transfer",
                    "member " + to + " has the log up to " + successor.lastIndex() + " of " + leader.lastIndex());
        }
    }

    /** A client was told that its command took effect. */
    void acknowledged(long index) {
        acknowledgedIndex = Math.max(acknowledgedIndex, index);
    }

    long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    /** The end of what a read saw that began when {@code floorIndex} was acknowledged. */
    void read(long member, long floorIndex, long seenIndex) {
        if (seenIndex < floorIndex) {
            throw new Violation(
                    "Linearizability",
                    "member " + member + " served a read at " + seenIndex + ", after " + floorIndex
                            + " was acknowledged");
        }
    }

    /** A member has got a request of a leader. */
    void requested(long leader, long term) {
        requestNanos.put(new Leadership(leader, term), timeline.nowNanos());
    }

    /** A member holds that it led in {@code term} after {@code sinceNanos}. It is never the only voter. */
    void proved(long member, long term, long sinceNanos) {
        if (requestNanos.getOrDefault(new Leadership(member, term), -1L) < sinceNanos) {
            throw new Violation(
                    "Proof of Leadership", "member " + member + " proved term " + term + " without asking anybody");
        }
        elections.tailMap(term, false).forEach((later, election) -> {
            if (election.nanos() < sinceNanos) {
                throw new Violation(
                        "Proof of Leadership",
                        "member " + member + " proved term " + term + " when term " + later + " had begun");
            }
        });
    }

    int terms() {
        return elections.size();
    }
}
