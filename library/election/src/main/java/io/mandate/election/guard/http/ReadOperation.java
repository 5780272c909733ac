package io.mandate.election.guard.http;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import java.net.URI;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The state machine of one read of a guarded object. It retries with backoff if a response is lost. */
final class ReadOperation implements ObjectOperation<Optional<StoredObject>> {
    private final URI uri;
    private final ObjectGuardOptions options;
    private final RandomGenerator random;
    private long deadlineNanos;
    private int losses;

    ReadOperation(URI uri, ObjectGuardOptions options, RandomGenerator random) {
        this.uri = uri;
        this.options = options;
        this.random = random;
    }

    @Override
    public Step<Optional<StoredObject>> begin(long now) {
        deadlineNanos = now + options.operationTimeout().toNanos();
        return new Step.Send<>(ObjectRequest.read(uri), 0);
    }

    @Override
    public Step<Optional<StoredObject>> next(Reply reply, long now) {
        return switch (reply) {
            case Reply.Found(Version version) -> new Step.Done<>(Optional.of(version.object()));
            case Reply.Missing _ -> new Step.Done<>(Optional.empty());
            case Reply.Refused(RuntimeException problem) -> throw problem;
            case Reply.Lost lost -> lost(lost, now);
            case Reply.PartRead _ -> throw new AssertionError("a read was answered with a part");
            case Reply.Stored _, Reply.ConditionFailed _ -> throw new AssertionError("a read was answered as a write");
        };
    }

    @Override
    public Optional<OutcomeUnknownException> givenUp() {
        return Optional.empty();
    }

    private Step<Optional<StoredObject>> lost(Reply.Lost lost, long nowNanos) {
        losses++;
        long pauseNanos = Pauses.afterLoss(losses, random);
        if (losses > ObjectGuardOptions.LOSSES_MAX || nowNanos + pauseNanos - deadlineNanos >= 0) {
            throw new GuardException(Pauses.givenUp(lost.why(), losses), lost.cause());
        }
        return new Step.Send<>(ObjectRequest.read(uri), pauseNanos);
    }
}
