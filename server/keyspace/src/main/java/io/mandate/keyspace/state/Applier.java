package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.LeaseCheckpoint;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RequestRules;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.dedup.ClientSession;
import io.mandate.keyspace.index.LeaseEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Executes committed commands on the {@link State} of a keyspace, and returns their outcomes. Used only by the thread
 * that applies commands.
 */
public final class Applier {
    private final State state;

    // The following fields describe the request that is being applied.
    private long term;
    private long firstChange;
    private Allowance allowance = Allowance.none();
    private boolean refusesLargeAnswer;

    public Applier(State state) {
        this.state = state;
    }

    /**
     * Applies a request, or refuses it. A request that was applied before has no effect, and the first outcome is
     * returned. The outcome of a request that ends its own client session is not kept.
     *
     * @param index the log index of the entry that has the request
     * @param entryTerm the term of that entry
     */
    public Applied apply(long index, long entryTerm, Request request, AnswerRules rules) {
        term = entryTerm;
        firstChange = state.history.staged();
        refusesLargeAnswer = rules.isReplicated();
        if (rules.isReplicated()) {
            state.sessions.forgetBeyond(rules);
        }
        // Do not store a refusal for stale permissions as the request's answer, because the proposer checks the
        // permissions again and resends the request with the same id.
        boolean stale = request.authVersion() != Request.UNCHECKED && request.authVersion() < state.authFence();
        Applied applied = stale ? refused(Reason.STALE_AUTH) : applyOnce(request, rules);
        state.applied(index, entryTerm);
        return applied;
    }

    private Applied applyOnce(Request request, AnswerRules rules) {
        long bytesMax = answerBytesMax(request, rules);
        Request.RequestId id = request.id();
        if (id == null) {
            if (rules.isAwaited()) {
                allowance = Allowance.building(bytesMax);
                return lostIf(execute(request.command()), allowance.isExceeded());
            }
            allowance = rules.isReplicated() ? Allowance.measuring(bytesMax) : Allowance.none();
            return execute(request.command());
        }
        if (state.leases.get(id.sessionId()) == null) {
            return refused(Reason.LEASE_NOT_FOUND);
        }
        ClientSession.Answer first = state.sessions.firstAnswer(id);
        if (first != null) {
            boolean isGiven = first.answerBytes == 0 || (rules.isAwaited() && first.answerBytes <= bytesMax);
            return isGiven ? new Applied(first.outcome(), List.of(), List.of()) : refused(Reason.ANSWER_LOST);
        }
        if (state.sessions.isForgotten(id)) {
            return refused(Reason.REQUEST_FORGOTTEN);
        }
        return rules.isReplicated()
                ? applyAndKeep(request, id, rules, bytesMax)
                : applyAndKeepUnbounded(request, id, rules);
    }

    /**
     * The size limit for the response to a request. With replicated rules it depends only on the log. If the request
     * has an id, its response must also fit into the store of responses for retries.
     */
    private long answerBytesMax(Request request, AnswerRules rules) {
        if (!rules.isReplicated()) {
            return rules.bytesMax();
        }
        long bytesMax = Math.min(rules.bytesMax(), request.answerBound().bytes());
        return request.id() == null ? bytesMax : Math.min(bytesMax, state.sessions.bytesMax(rules));
    }

    private Applied applyAndKeep(Request request, Request.RequestId id, AnswerRules rules, long bytesMax) {
        allowance = Allowance.building(bytesMax);
        Applied applied = execute(request.command());
        boolean comesBack = allowance.isExceeded() && !request.answerBound().isLast();
        if (!comesBack) {
            keep(id, applied.outcome(), rules);
        }
        return applied;
    }

    /**
     * Applies a request whose size limits are not replicated, and stores its answer for retries. Stored answers are
     * replicated state, so this replica's own limit affects only the outcome that is returned, and not what is stored.
     */
    private Applied applyAndKeepUnbounded(Request request, Request.RequestId id, AnswerRules rules) {
        allowance = Allowance.encoding(state.sessions.bytesMax(rules));
        Applied applied = lostIf(execute(request.command()), allowance.isExceeded());
        keep(id, applied.outcome(), rules);
        return lostIf(applied, rules.isAwaited() && AnswerSize.of(applied.outcome()) > rules.bytesMax());
    }

    private void keep(Request.RequestId id, Outcome outcome, AnswerRules rules) {
        if (state.leases.get(id.sessionId()) != null) {
            state.sessions.remember(id, outcome, rules);
        }
    }

    private Applied lostIf(Applied applied, boolean isTooLarge) {
        if (!isTooLarge || applied.outcome() instanceof Outcome.Refused) {
            return applied;
        }
        return applied.withOutcome(new Outcome.Refused(state.revision(), Reason.ANSWER_LOST));
    }

    private Applied execute(Command command) {
        return switch (command) {
            case TxnOperation.Put put -> put(put);
            case TxnOperation.DeleteRange deleteRange -> deleteRange(deleteRange);
            case TxnOperation.Txn txn -> txn(txn);
            case Command.Compact compact -> compact(compact);
            case Command.LeaseGrant grant -> leaseGrant(grant);
            case Command.LeaseRevoke revoke -> leaseRevoke(revoke);
            case Command.LeaseExpire expire -> leaseExpire(expire);
            case LeaseCheckpoint checkpoint -> leaseCheckpoint(checkpoint);
            case Comparison _ -> done();
            case Command.SetAlarm setAlarm -> setAlarm(setAlarm);
            case Command.PublishMember(Member member) -> publishMember(member);
            case AuthChange change -> authChange(change);
            case Command.AuthFence(long authVersion) -> authFence(authVersion);
            case Command.Login login ->
                new Applied(new Outcome.LoggedIn(state.revision(), login), List.of(), List.of());
            case Command.RaiseRevision raise -> raiseRevision(raise);
            case RestorePlan restorePlan -> beginRestore(restorePlan);
            case Command.FinishRestore finish -> finishRestore(finish);
        };
    }

    private Applied put(TxnOperation.Put put) {
        Reason reason = alarmAgainst(put);
        if (reason == null && isLeaseMissing(put)) {
            reason = Reason.LEASE_NOT_FOUND;
        }
        if (reason != null) {
            return refused(reason);
        }
        Draft draft = new Draft(state, allowance, refusesLargeAnswer);
        return finish(draft, draft.put(put));
    }

    private Applied deleteRange(TxnOperation.DeleteRange deleteRange) {
        Reason reason = alarmAgainst(deleteRange);
        if (reason != null) {
            return refused(reason);
        }
        Draft draft = new Draft(state, allowance, refusesLargeAnswer);
        return finish(draft, draft.deleteRange(deleteRange));
    }

    /**
     * Decides which branches are taken, then checks all operations (puts before ranges, as etcd does), then executes
     * them. After these checks only a request whose answer is too large, or that violates {@link RequestRules}, can be
     * refused during its execution; its changes are undone.
     */
    private Applied txn(TxnOperation.Txn txn) {
        Reason reason = alarmAgainst(txn);
        if (reason != null) {
            return refused(reason);
        }
        long revision = state.revision();
        TxnBranches branches = TxnBranches.of(txn, compare -> Evaluation.holds(state, compare, revision));
        reason = branches.firstRefusal(this::refusalOfPut);
        if (reason == null) {
            reason = branches.firstRefusal(new RangeCheck(revision, state.compactedRevision()));
        }
        if (reason != null) {
            return refused(reason);
        }
        Draft draft = new Draft(state, allowance, refusesLargeAnswer);
        return finish(draft, branches.execute(draft));
    }

    private Applied compact(Command.Compact compact) {
        Reason reason = alarmAgainst(compact);
        if (reason == null && compact.revision() <= state.compactedRevision()) {
            reason = Reason.REVISION_COMPACTED;
        }
        if (reason == null && compact.revision() > state.revision()) {
            reason = Reason.REVISION_IN_FUTURE;
        }
        if (reason != null) {
            return refused(reason);
        }
        state.compactedRevision(compact.revision());
        return done();
    }

    private Applied leaseGrant(Command.LeaseGrant grant) {
        Reason reason = alarmAgainst(grant);
        if (reason == null && state.leases.get(grant.leaseId()) != null) {
            reason = Reason.LEASE_EXISTS;
        }
        if (reason != null) {
            return refused(reason);
        }
        state.grants(state.grants() + 1);
        LeaseEntry lease = new LeaseEntry(grant.leaseId(), grant.ttlMillis(), state.grants());
        state.leases.start(lease);
        return new Applied(
                new Outcome.Granted(state.revision(), lease.id(), lease.ttlMillis()),
                List.of(),
                List.of(new Applied.LeaseStarted(lease.toLease())));
    }

    private Applied leaseRevoke(Command.LeaseRevoke revoke) {
        Reason reason = alarmAgainst(revoke);
        LeaseEntry lease = state.leases.get(revoke.leaseId());
        if (reason != null) {
            return refused(reason);
        }
        if (lease == null) {
            return refused(Reason.LEASE_NOT_FOUND);
        }
        end(lease);
        return changed(new Outcome.Done(state.revision()), List.of(new Applied.LeaseEnded(revoke.leaseId())));
    }

    private Applied leaseExpire(Command.LeaseExpire expire) {
        Reason reason = alarmAgainst(expire);
        if (reason == null && expire.leaderTerm() != term) {
            reason = Reason.STALE_TERM;
        }
        if (reason != null) {
            return refused(reason);
        }
        List<Applied.LeaseChange> ended = new ArrayList<>(expire.expiries().size());
        for (Command.Expiry expiry : expire.expiries()) {
            LeaseEntry lease = state.leases.get(expiry.leaseId());
            if (lease != null && lease.grantIndex() == expiry.grantIndex()) {
                end(lease);
                ended.add(new Applied.LeaseEnded(expiry.leaseId()));
            }
        }
        return changed(new Outcome.Done(state.revision()), ended);
    }

    /** Applies a lease checkpoint. It is applied even during an alarm, because renewals may be waiting for it. */
    private Applied leaseCheckpoint(LeaseCheckpoint checkpoint) {
        if (checkpoint.leaderTerm() != term || checkpoint.clockNanos() <= state.leaseClockNanos()) {
            return refused(Reason.STALE_TERM);
        }
        state.leases.checkpoint(checkpoint);
        state.leaseClockNanos(checkpoint.clockNanos());
        return done();
    }

    private Applied setAlarm(Command.SetAlarm setAlarm) {
        List<Alarm> alarms = new ArrayList<>(state.alarms());
        alarms.remove(setAlarm.alarm());
        if (setAlarm.active()) {
            alarms.add(setAlarm.alarm());
            alarms.sort(Comparator.comparingLong(Alarm::memberId).thenComparing(Alarm::kind));
        }
        state.alarms(alarms);
        return done();
    }

    private Applied publishMember(Member member) {
        List<Member> members = new ArrayList<>(state.members());
        members.removeIf(known -> known.id() == member.id());
        members.add(member);
        members.sort(Comparator.comparingLong(Member::id));
        state.members(members);
        return done();
    }

    private Applied authChange(AuthChange change) {
        AuthDraft draft = new AuthDraft(state.auth());
        Reason reason = draft.apply(change);
        if (reason != null) {
            return refused(reason);
        }
        state.auth(draft.result());
        if (state.auth().isEnabled()) {
            state.authFence(state.auth().version());
        }
        return done();
    }

    private Applied authFence(long authVersion) {
        state.authFence(Math.max(state.authFence(), authVersion));
        return done();
    }

    private Applied raiseRevision(Command.RaiseRevision raise) {
        Reason reason = alarmAgainst(raise);
        if (reason != null) {
            return refused(reason);
        }
        if (state.revision() <= raise.above()) {
            state.revisionClock(state.revisionClock().above(raise.above(), raise.nowMicros(), raise.nowMicros()));
            state.publish(state.revisionClock().at(raise.nowMicros()));
        }
        return done();
    }

    /** Forgets the members and alarms of the lost store, and then waits for {@link Command.FinishRestore}. */
    private Applied beginRestore(RestorePlan restorePlan) {
        state.revisionClock(restorePlan.clockAtBegin(state.revisionClock(), state.revision()));
        state.members(List.of());
        state.alarms(List.of());
        state.leases.forgetEnds(); // the lost store may have renewed them after the backup
        state.authFence(0); // the backup of group 0 may be a moment older than this one
        state.restorePlan(restorePlan.after(state.restorePlan(), state.revision()));
        return done();
    }

    /**
     * Carries out the pending restore plan. It raises the revision before it ends the leases, so that a watcher that
     * resumes at a revision of the lost store sees the deletion of their keys.
     */
    private Applied finishRestore(Command.FinishRestore finish) {
        RestorePlan restorePlan = state.restorePlan();
        if (restorePlan == null) {
            return done();
        }
        RevisionClock clock = state.revisionClock();
        state.revisionClock(restorePlan.clockAtEnd(clock, state.revision(), finish.nowMicros()));
        state.publish(restorePlan.revisionAtEnd(clock, state.revision(), finish.nowMicros()));
        if (restorePlan.markCompacted()) {
            state.compactedRevision(state.revision());
        }
        Applied applied = restorePlan.keepLeases() ? done() : endAllLeases();
        state.restorePlan(null);
        return applied;
    }

    /**
     * Ends all leases, in the order of their grants. The list of ended leases needs no size limit, because ending a
     * lease frees more memory than its entry in that list takes.
     */
    private Applied endAllLeases() {
        if (state.hasAlarm(Alarm.Kind.CORRUPT)) {
            return refused(Reason.CORRUPT);
        }
        Queue<LeaseEntry> leases =
                new PriorityQueue<>(state.leases.size() + 1, Comparator.comparingLong(LeaseEntry::grantIndex));
        state.leases.forEach(leases::add);
        List<Applied.LeaseChange> ended = new ArrayList<>(leases.size());
        for (LeaseEntry lease = leases.poll(); lease != null; lease = leases.poll()) {
            end(lease);
            ended.add(new Applied.LeaseEnded(lease.id()));
        }
        return changed(new Outcome.Done(state.revision()), ended);
    }

    /** Ends a lease and deletes its keys, in key order, at one revision. */
    private void end(LeaseEntry lease) {
        state.leases.end(lease);
        state.sessions.end(lease.id());
        Draft draft = new Draft(state, allowance, false);
        draft.deleteKeysOf(lease);
        draft.commit();
    }

    /** The reason for which an active alarm forbids a command, if any. */
    private @Nullable Reason alarmAgainst(Command command) {
        if (state.alarms().isEmpty()) {
            return null;
        }
        if (state.hasAlarm(Alarm.Kind.CORRUPT)) {
            return Reason.CORRUPT;
        }
        return state.hasAlarm(Alarm.Kind.NO_SPACE) && command.growsData() ? Reason.NO_SPACE : null;
    }

    private @Nullable Reason refusalOfPut(TxnOperation operation) {
        if (!(operation instanceof TxnOperation.Put put)) {
            return null;
        }
        if ((put.ignoreValue() || put.ignoreLease())
                && state.index.live(put.key().sharedArray(), state.revision()) == null) {
            return Reason.KEY_NOT_FOUND;
        }
        return isLeaseMissing(put) ? Reason.LEASE_NOT_FOUND : null;
    }

    private boolean isLeaseMissing(TxnOperation.Put put) {
        return put.leaseId() != 0 && state.leases.get(put.leaseId()) == null;
    }

    private Applied finish(Draft draft, Outcome outcome) {
        if (outcome instanceof Outcome.Refused) {
            draft.undo();
            return new Applied(outcome, List.of(), List.of());
        }
        draft.commit();
        return changed(outcome, List.of());
    }

    /** The result of a request whose changes are committed. */
    private Applied changed(Outcome outcome, List<Applied.LeaseChange> leaseChanges) {
        return Changes.report(state, firstChange, outcome, leaseChanges);
    }

    private Applied done() {
        return new Applied(new Outcome.Done(state.revision()), List.of(), List.of());
    }

    private Applied refused(Reason reason) {
        return new Applied(new Outcome.Refused(state.revision(), reason), List.of(), List.of());
    }
}
