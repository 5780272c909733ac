package io.mandate.election.guard.http;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.internal.TermAccess;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one guarded write to an object: it reads the object, checks the fencing token, and sends a PUT
 * that is conditional on the version read. If the response is lost, the outcome is unknown ("unsettled" below) until a
 * retry or the object's list of recent writes, its {@link Lineage}, settles it.
 *
 * <pre>
 * phase      reply              next
 * READING    object, none       the fence refuses: stale. Not the version that the writer expects: conflict.
 *                               Else SENDING, on the condition that this version is still the current one;
 *                               first COMPLETING, if it has parts that the write must keep
 * COMPLETING part               the next part, or SENDING
 * SENDING    stored             written; LEARNING if the server did not say the ETag
 * SENDING    condition failed   CHECKING
 * SENDING    lost               the same write again, unsettled (1)
 * CHECKING   object, none       our write is in its lineage: written
 *                               settled: as READING
 *                               unsettled, our condition still holds: the same write again (1)
 *                               unsettled, the version we were conditional on is in the lineage: as READING, because
 *                               the write never took effect (2)
 *                               unsettled otherwise: unknown
 * LEARNING   any                written
 * any        refused            fails; unsettled, first CHECKING, then unknown
 * </pre>
 *
 * <p>(1) Sending a write again is harmless, because whichever copy arrives first makes the condition of the others
 * fail. It is also the only way to learn the outcome: while the condition holds, a read cannot show whether the write
 * was lost or will still arrive. (2) That version was replaced by another write, so our condition can never hold again.
 */
final class WriteOperation implements ObjectOperation<GuardedWrite<StoredObject>> {
    private enum Phase {
        READING,
        COMPLETING,
        SENDING,
        CHECKING,
        LEARNING
    }

    /** Decides what to write. */
    interface Choice {
        /**
         * Returns what to write in place of the current version, or null to write nothing.
         *
         * @param present the current version; null if the object does not exist
         */
        @Nullable
        Next next(@Nullable Version present);
    }

    /** The content and the completed operations of the next version. */
    record Next(Content content, DoneOperations operations) {}

    /** A write in progress, with the lineage of the version that it is to replace. */
    private record Attempt(Lineage base, ObjectRequest.Upload upload) {
        String id() {
            return upload.lineage().latest();
        }
    }

    private final Term term;
    private final URI uri;
    private final Choice choice;
    private final ObjectGuardOptions options;
    private final RandomGenerator random;
    private final RandomGenerator ids;

    private Phase phase = Phase.READING;
    private @Nullable Attempt attempt;
    /** Whether a request of the current attempt may have taken effect, or still may. */
    private boolean outcomeUnknown;

    private @Nullable Throwable trouble;
    private int tries;
    private int conflicts;
    private int statusOfConflict;
    private int losses;
    private long deadlineNanos;
    private long nowNanos;

    /**
     * Creates the state machine of one write.
     *
     * @param ids the source of write ids, which must be random enough to make them globally unique
     */
    WriteOperation(
            Term term,
            URI uri,
            Choice choice,
            ObjectGuardOptions options,
            RandomGenerator random,
            RandomGenerator ids) {
        this.term = term;
        this.uri = uri;
        this.choice = choice;
        this.options = options;
        this.random = random;
        this.ids = ids;
    }

    @Override
    public Step<GuardedWrite<StoredObject>> begin(long now) {
        term.requireValid(Duration.ZERO);
        nowNanos = now;
        deadlineNanos = now + options.operationTimeout().toNanos();
        return read(Phase.READING, 0);
    }

    @Override
    public Step<GuardedWrite<StoredObject>> next(Reply reply, long now) {
        nowNanos = now;
        return switch (reply) {
            case Reply.Found(Version version) -> seen(version, version.lineage());
            case Reply.Missing _ -> seen(null, Lineage.ABSENT);
            case Reply.PartRead(Attributes part) -> partRead(part);
            case Reply.Stored stored -> stored(stored.etag());
            case Reply.ConditionFailed(int status) -> conditionFailed(status);
            case Reply.Refused(RuntimeException problem) -> refused(problem);
            case Reply.Lost lost -> lost(lost);
        };
    }

    @Override
    public Optional<OutcomeUnknownException> givenUp() {
        // LEARNING counts too: the write has taken effect by then, so "nothing was written" would be false.
        return outcomeUnknown || phase == Phase.SENDING || phase == Phase.LEARNING
                ? Optional.of(unknown("the writer was interrupted before the answer came"))
                : Optional.empty();
    }

    private Step<GuardedWrite<StoredObject>> seen(@Nullable Version version, Lineage lineage) {
        return switch (phase) {
            case READING -> decide(version, lineage);
            case CHECKING -> check(version, lineage);
            case LEARNING -> written(version);
            case COMPLETING, SENDING -> throw misplaced();
        };
    }

    private Step<GuardedWrite<StoredObject>> decide(@Nullable Version version, Lineage lineage) {
        StoredObject object = version == null ? null : version.object();
        Fence fence = (version == null ? Fence.NONE : version.fence()).admit(ObjectRequest.name(uri), term);
        tries++;
        if (tries > ObjectGuardOptions.CONFLICTS_MAX + 1) {
            throw failure(
                    "each of " + ObjectGuardOptions.CONFLICTS_MAX + " tries hit a write conflict (last status "
                            + statusOfConflict
                            + "): let fewer processes write to one object; if there are no others, test the server by"
                            + " verifyPreconditions",
                    null);
        }
        Next next = choice.next(version);
        if (next == null) {
            return new Step.Done<>(new GuardedWrite.Conflict<>(object));
        }
        options.requireSize(next.content());
        String etag = object == null ? null : object.etag();
        Lineage longer = lineage.then(Lineage.id(fence, ids));
        ObjectRequest.Upload upload = new ObjectRequest.Upload(next.content(), next.operations(), fence, longer, etag);
        attempt = new Attempt(lineage, version == null ? upload : upload.keeping(version));
        outcomeUnknown = false;
        return complete(0);
    }

    /** Fetches the next {@link Part} that the write must preserve, or sends the PUT if all parts are fetched. */
    private Step<GuardedWrite<StoredObject>> complete(long pauseNanos) {
        term.requireValid(Duration.ZERO);
        List<Part> unread = made().upload().attributes().unread();
        if (unread.isEmpty()) {
            return send(pauseNanos);
        }
        phase = Phase.COMPLETING;
        return ask(new ObjectRequest(uri, null, unread.getFirst()), pauseNanos);
    }

    private Step<GuardedWrite<StoredObject>> partRead(Attributes part) {
        ObjectRequest.Upload upload = made().upload();
        attempt = new Attempt(
                made().base(), upload.with(upload.codings(), upload.attributes().with(part)));
        return complete(0);
    }

    private Step<GuardedWrite<StoredObject>> check(@Nullable Version version, Lineage lineage) {
        Attempt made = made();
        if (lineage.contains(made.id())) {
            return written(version);
        }
        if (!outcomeUnknown) {
            return decide(version, lineage);
        }
        String base = made.base().latest();
        if (lineage.latest().equals(base)) {
            return sendAgain("it has not taken effect yet, but may still be on its way");
        }
        if (lineage.contains(base)) {
            outcomeUnknown = false;
            return decide(version, lineage);
        }
        throw unknown("the object has had so many later writes that its metadata no longer show this write");
    }

    private Step<GuardedWrite<StoredObject>> written(@Nullable Version version) {
        Attempt made = made();
        if (version != null && version.object().token() > term.token()) {
            TermAccess.superseded(term);
        }
        return version != null && version.lineage().latest().equals(made.id())
                ? done(version.object().etag())
                : done(unknownETag());
    }

    private Step<GuardedWrite<StoredObject>> done(String etag) {
        return new Step.Done<>(
                new GuardedWrite.Written<>(new StoredObject(made().upload().content(), etag, term.token())));
    }

    /** Returns a random placeholder for an unknown ETag, which matches no version. */
    private String unknownETag() {
        return "\"unknown-" + Lineage.id(Lineage.randomBytes(ids)) + "\"";
    }

    private Step<GuardedWrite<StoredObject>> stored(@Nullable String etag) {
        if (etag == null) {
            return read(Phase.LEARNING, 0);
        }
        return done(etag);
    }

    private Step<GuardedWrite<StoredObject>> conditionFailed(int status) {
        conflicts++;
        statusOfConflict = status;
        return read(Phase.CHECKING, Pauses.afterConflict(conflicts, random));
    }

    private Step<GuardedWrite<StoredObject>> refused(RuntimeException problem) {
        if (phase == Phase.LEARNING) {
            return done(unknownETag());
        }
        if (!outcomeUnknown) {
            throw problem;
        }
        trouble = problem;
        if (phase == Phase.SENDING) {
            return read(Phase.CHECKING, 0);
        }
        throw unknown("the object could not be read: " + problem.getMessage());
    }

    private Step<GuardedWrite<StoredObject>> lost(Reply.Lost lost) {
        if (phase == Phase.LEARNING) {
            return done(unknownETag());
        }
        trouble = lost.cause();
        if (phase == Phase.SENDING) {
            outcomeUnknown |= lost.maybeApplied();
            return sendAgain(lost.why());
        }
        losses++;
        if (losses > ObjectGuardOptions.LOSSES_MAX) {
            throw failure(Pauses.givenUp(lost.why(), losses), lost.cause());
        }
        long pauseNanos = Pauses.afterLoss(losses, random);
        return phase == Phase.COMPLETING ? complete(pauseNanos) : read(phase, pauseNanos);
    }

    /**
     * Resends the write. If the term has ended or too many responses were lost, it reads the object once more to find
     * out the outcome instead. It fails if that read was already made, or if the write certainly had no effect.
     */
    private Step<GuardedWrite<StoredObject>> sendAgain(String why) {
        losses++;
        boolean checked = phase == Phase.CHECKING;
        if (losses <= ObjectGuardOptions.LOSSES_MAX && mayStillSend()) {
            return send(Pauses.afterLoss(losses, random));
        }
        if (checked || !outcomeUnknown) {
            throw failure(Pauses.givenUp(why, losses), trouble);
        }
        return read(Phase.CHECKING, 0);
    }

    private boolean mayStillSend() {
        try {
            term.requireValid(Duration.ZERO);
            return true;
        } catch (TermEndedException over) {
            if (!outcomeUnknown) {
                throw over;
            }
            trouble = over;
            return false;
        }
    }

    private Step<GuardedWrite<StoredObject>> send(long pauseNanos) {
        phase = Phase.SENDING;
        return ask(new ObjectRequest(uri, made().upload()), pauseNanos);
    }

    private Step<GuardedWrite<StoredObject>> read(Phase next, long pauseNanos) {
        phase = next;
        return ask(ObjectRequest.read(uri), pauseNanos);
    }

    private Step<GuardedWrite<StoredObject>> ask(ObjectRequest request, long pauseNanos) {
        if (nowNanos + pauseNanos - deadlineNanos < 0) {
            return new Step.Send<>(request, pauseNanos);
        }
        if (phase == Phase.LEARNING) {
            return done(unknownETag());
        }
        throw failure(
                "not done within " + options.operationTimeout() + ": check the server, or raise operationTimeout",
                trouble);
    }

    private RuntimeException failure(String why, @Nullable Throwable cause) {
        return outcomeUnknown ? unknown(why) : GuardException.nothingWritten(ObjectRequest.name(uri), why, cause);
    }

    private OutcomeUnknownException unknown(String why) {
        return new OutcomeUnknownException(
                ObjectRequest.name(uri),
                why + "; repeat the write if it was done by once(…), else read the object before doing anything that"
                        + " must not be done twice",
                trouble);
    }

    private Attempt made() {
        if (attempt == null) {
            throw misplaced();
        }
        return attempt;
    }

    private AssertionError misplaced() {
        return new AssertionError("this reply cannot come while " + phase);
    }
}
