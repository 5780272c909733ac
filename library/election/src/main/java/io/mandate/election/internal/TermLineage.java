package io.mandate.election.internal;

import io.mandate.election.Term;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The terms of one candidate, as far back as one of them still has <em>lasting</em> work, which goes on after its term
 * unless another instance has replaced it. A session fence lets the later terms inherit the sessions of such work
 * instead of ending them (invariant E12). Thread-safe.
 */
public final class TermLineage {
    private static final class Member {
        final Term term;
        boolean hasLasted;
        int lastingCalls;

        Member(Term term) {
            this.term = term;
        }

        boolean lasts() {
            return lastingCalls > 0 || (hasLasted && TermAccess.stateOf(term).hasTasks());
        }
    }

    private final NavigableMap<Long, Member> members = new TreeMap<>();

    /** The largest token with which another instance is known to have worked. */
    private long foreignToken;

    /** Adds the candidate's new term, and drops the terms that no lasting work needs. */
    public synchronized void began(Term term) {
        while (!members.isEmpty() && !goesOn(members.firstEntry().getValue())) {
            members.pollFirstEntry();
        }
        members.put(term.token(), new Member(term));
    }

    /** Notes that lasting work of a term begins, and returns the action that notes its end. */
    public synchronized Runnable beginLasting(Term term) {
        Member member = members.computeIfAbsent(term.token(), token -> new Member(term));
        member.hasLasted = true;
        member.lastingCalls++;
        return () -> {
            synchronized (this) {
                member.lastingCalls--;
            }
        };
    }

    public synchronized boolean hasLastingWork(Term term) {
        Member member = members.get(term.token());
        return member != null && member.lasts();
    }

    /** Notes that another instance has worked with this token. */
    public synchronized void replacedBy(long token) {
        foreignToken = Math.max(foreignToken, token);
    }

    public synchronized boolean isReplaced(Term term) {
        return foreignToken > term.token();
    }

    /**
     * Returns the term in whose name a term passes the fence with this token and writer: the fence's own term if that
     * is an heir of the term's lasting work, and otherwise the term itself. A fence of another instance is noted, which
     * must precede any write that replaces that fence.
     */
    public synchronized Term actingAt(long token, long writer, Term term) {
        Member holder = memberOf(token, writer);
        Member own = members.get(term.token());
        if (holder == null && token != term.token()) {
            replacedBy(token);
        }
        return holder != null && token > term.token() && own != null && goesOn(own) ? holder.term : term;
    }

    /** Whether the fence is this candidate's, and may have admitted sessions of lasting work that goes on. */
    public synchronized boolean isInherited(long token, long writer) {
        return memberOf(token, writer) != null
                && members.headMap(token, true).values().stream().anyMatch(this::goesOn);
    }

    private @Nullable Member memberOf(long token, long writer) {
        Member member = members.get(token);
        return member != null && TermAccess.stateOf(member.term).origin().writer() == writer ? member : null;
    }

    private boolean goesOn(Member member) {
        return member.lasts() && !isReplaced(member.term);
    }
}
