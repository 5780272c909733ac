package io.mandate.keyspace.codec;

import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.Outcome;
import java.nio.ByteBuffer;

/**
 * Encodes outcomes, for responses between nodes and for snapshots. As with {@link RequestCodec}, the caller has to
 * write a format number. Pure, thread-safe.
 */
public final class OutcomeCodec {
    private static final int REFUSED = 1;
    private static final int RANGED = 2;
    private static final int WRITTEN = 3;
    private static final int WRITTEN_OVER = 4;
    private static final int DELETED = 5;
    private static final int DECIDED = 6;
    private static final int DONE = 7;
    private static final int GRANTED = 8;
    private static final int LOGGED_IN = 9;

    private static final Outcome.Refused.Reason[] REASONS = Outcome.Refused.Reason.values();

    private OutcomeCodec() {}

    /** The size of the encoding, in bytes. */
    public static int size(Outcome outcome) {
        return Math.toIntExact(longSize(outcome));
    }

    /** As {@link #size}, for an outcome that may be too large to be encoded. */
    public static long longSize(Outcome outcome) {
        Sink.Size size = new Sink.Size();
        write(outcome, size);
        return size.longSize();
    }

    /**
     * Appends {@code outcome} to {@code target}.
     *
     * @throws java.nio.BufferOverflowException if there is no room for {@link #size} bytes
     */
    public static void write(Outcome outcome, ByteBuffer target) {
        write(outcome, new Sink.Into(target));
    }

    /**
     * Reads one outcome from {@code source}, which may contain more data.
     *
     * @throws MalformedDataException if the data do not start with an outcome
     */
    public static Outcome read(ByteBuffer source) {
        return read(new Source(source, "outcome"));
    }

    public static void write(Outcome outcome, Sink sink) {
        switch (outcome) {
            case Outcome.Refused refused -> {
                start(sink, REFUSED, outcome);
                sink.choice(refused.reason());
            }
            case Outcome.Ranged ranged -> {
                start(sink, RANGED, outcome);
                sink.list(ranged.keyValues(), OutcomeCodec::keyValue);
                sink.number(ranged.count());
                sink.flag(ranged.more());
            }
            case Outcome.Written written -> {
                KeyValue previous = written.previous();
                start(sink, previous == null ? WRITTEN : WRITTEN_OVER, outcome);
                if (previous != null) {
                    keyValue(previous, sink);
                }
            }
            case Outcome.Deleted deleted -> {
                start(sink, DELETED, outcome);
                sink.number(deleted.count());
                sink.list(deleted.previous(), OutcomeCodec::keyValue);
            }
            case Outcome.Decided decided -> {
                start(sink, DECIDED, outcome);
                sink.flag(decided.succeeded());
                sink.list(decided.outcomes(), OutcomeCodec::write);
            }
            case Outcome.Done _ -> start(sink, DONE, outcome);
            case Outcome.Granted granted -> {
                start(sink, GRANTED, outcome);
                sink.number(granted.leaseId());
                sink.number(granted.ttlMillis());
            }
            case Outcome.LoggedIn loggedIn -> {
                start(sink, LOGGED_IN, outcome);
                AuthCodec.login(loggedIn.login(), sink);
            }
        }
    }

    public static Outcome read(Source in) {
        int tag = in.octet();
        long revision = in.number();
        return switch (tag) {
            case REFUSED -> new Outcome.Refused(revision, in.choice(REASONS));
            case RANGED -> new Outcome.Ranged(revision, in.list(OutcomeCodec::keyValue), in.number(), in.flag());
            case WRITTEN -> new Outcome.Written(revision, null);
            case WRITTEN_OVER -> new Outcome.Written(revision, keyValue(in));
            case DELETED -> new Outcome.Deleted(revision, in.number(), in.list(OutcomeCodec::keyValue));
            case DECIDED ->
                in.nested(inner -> new Outcome.Decided(revision, inner.flag(), inner.list(OutcomeCodec::read)));
            case DONE -> new Outcome.Done(revision);
            case GRANTED -> new Outcome.Granted(revision, in.number(), in.number());
            case LOGGED_IN -> new Outcome.LoggedIn(revision, AuthCodec.login(in));
            default -> throw in.malformed("no outcome has tag " + tag);
        };
    }

    private static void start(Sink sink, int tag, Outcome outcome) {
        sink.octet(tag);
        sink.number(outcome.revision());
    }

    private static void keyValue(KeyValue keyValue, Sink sink) {
        sink.bytes(keyValue.key());
        sink.bytes(keyValue.value());
        sink.number(keyValue.createRevision());
        sink.number(keyValue.modRevision());
        sink.number(keyValue.version());
        sink.number(keyValue.leaseId());
    }

    private static KeyValue keyValue(Source in) {
        return new KeyValue(in.bytes(), in.value(), in.number(), in.number(), in.number(), in.number());
    }
}
