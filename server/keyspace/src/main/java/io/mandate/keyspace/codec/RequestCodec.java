package io.mandate.keyspace.codec;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.LeaseCheckpoint;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.TxnOperation;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes requests, for the log and for messages between nodes. The encoding of a request has no format number; the
 * batch that contains it has one. Pure, thread-safe.
 *
 * <p>The tags and the orders of fields and of enum constants are part of the format: new ones may be added at the end,
 * existing ones must not change.
 */
public final class RequestCodec {
    /**
     * A marker that is written before the origin of a {@code RestorePlan}, where the bump is expected. It is not a
     * valid bump, and so tells such a plan from a stored one without an origin.
     */
    private static final long WITH_ORIGIN = -2;

    /** Added to the tag of a request whose permissions were checked. */
    private static final int CHECKED = 0x40;

    /** Added to the tag of a request whose id has an owner. */
    private static final int WITH_OWNER = 0x20;

    /** Added to the tag of a request that has an id. */
    private static final int WITH_ID = 0x80;

    private static final Compare.Target[] TARGETS = Compare.Target.values();
    private static final Compare.Relation[] RELATIONS = Compare.Relation.values();
    private static final TxnOperation.Range.SortOrder[] ORDERS = TxnOperation.Range.SortOrder.values();
    private static final TxnOperation.Range.SortTarget[] SORT_TARGETS = TxnOperation.Range.SortTarget.values();
    private static final Alarm.Kind[] ALARMS = Alarm.Kind.values();

    private RequestCodec() {}

    /** The size of the encoding, in bytes. */
    public static int size(Request request) {
        Sink.Size size = new Sink.Size();
        write(request, size);
        return size.size();
    }

    /**
     * Appends {@code request} to {@code target}.
     *
     * @throws java.nio.BufferOverflowException if there is no room for {@link #size} bytes
     */
    public static void write(Request request, ByteBuffer target) {
        write(request, new Sink.Into(target));
    }

    /**
     * Reads one request from {@code source}, which may contain more data.
     *
     * @throws MalformedDataException if the data do not start with a request
     */
    public static Request read(ByteBuffer source) {
        Source in = new Source(source, "request");
        int tag = in.octet();
        Request.@Nullable RequestId id = null;
        if (tag >= WITH_ID) {
            long sessionId = in.number();
            long sequence = in.number();
            if (sequence < 1) {
                throw in.malformed("sequence " + sequence);
            }
            id = new Request.RequestId(sessionId, sequence, (tag & WITH_OWNER) == 0 ? 0 : in.number());
            tag &= ~(WITH_ID | WITH_OWNER);
        }
        long authVersion = (tag & CHECKED) == 0 ? Request.UNCHECKED : in.number();
        return new Request(command(tag & ~CHECKED, in), id, authVersion);
    }

    private static void write(Request request, Sink sink) {
        Request.RequestId id = request.id();
        long owner = id == null ? 0 : id.owner();
        boolean checked = request.authVersion() != Request.UNCHECKED;
        sink.octet(Tags.of(request.command())
                | (id == null ? 0 : WITH_ID)
                | (owner == 0 ? 0 : WITH_OWNER)
                | (checked ? CHECKED : 0));
        if (id != null) {
            sink.number(id.sessionId());
            sink.number(id.sequence());
        }
        if (owner != 0) {
            sink.number(owner);
        }
        if (checked) {
            sink.number(request.authVersion());
        }
        command(request.command(), sink);
    }

    /** Writes a command, without its tag. */
    private static void command(Command command, Sink sink) {
        switch (command) {
            case TxnOperation.Put put -> put(put, sink);
            case TxnOperation.DeleteRange(KeyRange keys, boolean previousKeyValues) -> {
                keys(keys, sink);
                sink.flag(previousKeyValues);
            }
            case TxnOperation.Txn txn -> txn(txn, sink);
            case Command.Compact(long revision) -> sink.number(revision);
            case Command.LeaseGrant(long leaseId, long ttlMillis) -> numbers(leaseId, ttlMillis, sink);
            case Command.LeaseRevoke(long leaseId) -> sink.number(leaseId);
            case Command.LeaseExpire(long leaderTerm, List<Command.Expiry> expiries) -> {
                sink.number(leaderTerm);
                sink.list(expiries, (expiry, each) -> numbers(expiry.leaseId(), expiry.grantIndex(), each));
            }
            case LeaseCheckpoint checkpoint -> UpkeepCodec.checkpoint(checkpoint, sink);
            case Comparison comparison -> UpkeepCodec.comparison(comparison, sink);
            case Command.SetAlarm(Alarm alarm, boolean active) -> {
                alarm(alarm, sink);
                sink.flag(active);
            }
            case Command.PublishMember(Member member) -> member(member, sink);
            case AuthChange change -> AuthCodec.change(change, sink);
            case Command.AuthFence(long authVersion) -> sink.number(authVersion);
            case Command.Login login -> AuthCodec.login(login, sink);
            case Command.RaiseRevision(long above, long nowMicros) -> numbers(above, nowMicros, sink);
            case RestorePlan restorePlan -> restorePlan(restorePlan, sink);
            case Command.FinishRestore(long nowMicros) -> sink.number(nowMicros);
        }
    }

    private static void numbers(long first, long second, Sink sink) {
        sink.number(first);
        sink.number(second);
    }

    private static Command command(int tag, Source in) {
        return switch (tag) {
            case Tags.PUT -> put(in);
            case Tags.DELETE_RANGE -> deleteRange(in);
            case Tags.TXN -> txn(in);
            case Tags.COMPACT -> new Command.Compact(in.number());
            case Tags.LEASE_GRANT -> new Command.LeaseGrant(in.number(), in.number());
            case Tags.LEASE_REVOKE -> new Command.LeaseRevoke(in.number());
            case Tags.LEASE_EXPIRE ->
                new Command.LeaseExpire(in.number(), in.list(each -> new Command.Expiry(each.number(), each.number())));
            case Tags.LEASE_CHECKPOINT -> UpkeepCodec.checkpoint(in);
            case Tags.COMPARISON -> UpkeepCodec.comparison(in);
            case Tags.SET_ALARM -> new Command.SetAlarm(alarm(in), in.flag());
            case Tags.PUBLISH_MEMBER -> new Command.PublishMember(member(in));
            case Tags.AUTH_CHANGE -> AuthCodec.change(in);
            case Tags.AUTH_FENCE -> new Command.AuthFence(in.number());
            case Tags.LOGIN -> AuthCodec.login(in);
            case Tags.RAISE_REVISION -> new Command.RaiseRevision(in.number(), in.number());
            case Tags.BEGIN_RESTORE -> restorePlan(in);
            case Tags.FINISH_RESTORE -> new Command.FinishRestore(in.number());
            default -> throw in.malformed("no command has tag " + tag);
        };
    }

    /** Writes an operation of a transaction, with its tag. */
    private static void operation(TxnOperation operation, Sink sink) {
        switch (operation) {
            case TxnOperation.Range range -> {
                sink.octet(Tags.RANGE);
                range(range, sink);
            }
            case Command command -> {
                sink.octet(Tags.of(command));
                command(command, sink);
            }
        }
    }

    private static TxnOperation operation(Source in) {
        int tag = in.octet();
        return switch (tag) {
            case Tags.RANGE -> range(in);
            case Tags.PUT -> put(in);
            case Tags.DELETE_RANGE -> deleteRange(in);
            case Tags.TXN -> txn(in);
            default -> throw in.malformed("no operation has tag " + tag);
        };
    }

    private static void range(TxnOperation.Range range, Sink sink) {
        keys(range.keys(), sink);
        sink.octet((range.keysOnly() ? 1 : 0)
                | (range.countOnly() ? 2 : 0)
                | (Sink.index(range.sortOrder()) << 2)
                | (Sink.index(range.sortTarget()) << 4));
        sink.number(range.revision());
        sink.number(range.limit());
        sink.number(range.minModRevision());
        sink.number(range.maxModRevision());
        sink.number(range.minCreateRevision());
        sink.number(range.maxCreateRevision());
    }

    private static TxnOperation.Range range(Source in) {
        KeyRange keys = keys(in);
        int bits = in.octet();
        TxnOperation.Range.SortOrder order = in.choice(ORDERS, (bits >> 2) & 3);
        TxnOperation.Range.SortTarget target = in.choice(SORT_TARGETS, bits >> 4);
        long revision = in.number();
        long limit = in.number();
        return new TxnOperation.Range(
                keys,
                revision,
                limit,
                order,
                target,
                (bits & 1) != 0,
                (bits & 2) != 0,
                in.number(),
                in.number(),
                in.number(),
                in.number());
    }

    private static void put(TxnOperation.Put put, Sink sink) {
        sink.bytes(put.key());
        sink.bytes(put.value());
        sink.octet((put.previousKeyValue() ? 1 : 0) | (put.ignoreValue() ? 2 : 0) | (put.ignoreLease() ? 4 : 0));
        sink.number(put.leaseId());
    }

    private static TxnOperation.Put put(Source in) {
        Bytes key = in.bytes();
        Bytes value = in.value();
        int bits = in.octet();
        if (bits > 7) {
            throw in.malformed("the flags of a put are " + bits);
        }
        return new TxnOperation.Put(key, value, in.number(), (bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0);
    }

    private static TxnOperation.DeleteRange deleteRange(Source in) {
        return new TxnOperation.DeleteRange(keys(in), in.flag());
    }

    private static void txn(TxnOperation.Txn txn, Sink sink) {
        sink.list(txn.compares(), RequestCodec::compare);
        sink.list(txn.success(), RequestCodec::operation);
        sink.list(txn.failure(), RequestCodec::operation);
    }

    private static TxnOperation.Txn txn(Source in) {
        return in.nested(inner -> new TxnOperation.Txn(
                inner.list(RequestCodec::compare),
                inner.list(RequestCodec::operation),
                inner.list(RequestCodec::operation)));
    }

    private static void compare(Compare compare, Sink sink) {
        keys(compare.keys(), sink);
        sink.choice(compare.target());
        sink.choice(compare.relation());
        sink.number(compare.number());
        sink.bytes(compare.value());
    }

    private static Compare compare(Source in) {
        return new Compare(keys(in), in.choice(TARGETS), in.choice(RELATIONS), in.number(), in.bytes());
    }

    static void keys(KeyRange keys, Sink sink) {
        sink.bytes(keys.key());
        sink.bytes(keys.end());
    }

    static KeyRange keys(Source in) {
        return new KeyRange(in.bytes(), in.bytes());
    }

    public static void alarm(Alarm alarm, Sink sink) {
        sink.number(alarm.memberId());
        sink.choice(alarm.kind());
    }

    public static Alarm alarm(Source in) {
        return new Alarm(in.number(), in.choice(ALARMS));
    }

    public static void restorePlan(RestorePlan restorePlan, Sink sink) {
        if (restorePlan.origin() != null) {
            sink.number(WITH_ORIGIN);
            sink.number(restorePlan.savedMicros());
            sink.number(restorePlan.aboveToken());
        }
        sink.number(restorePlan.bump());
        sink.flag(restorePlan.markCompacted());
        sink.flag(restorePlan.keepLeases());
    }

    public static RestorePlan restorePlan(Source in) {
        try {
            long first = in.number();
            RestorePlan.Origin origin = first == WITH_ORIGIN ? new RestorePlan.Origin(in.number(), in.number()) : null;
            return new RestorePlan(origin == null ? first : in.number(), in.flag(), in.flag(), origin);
        } catch (IllegalArgumentException wrong) {
            throw in.malformed(String.valueOf(wrong.getMessage()));
        }
    }

    public static void member(Member member, Sink sink) {
        sink.number(member.id());
        sink.text(member.name());
        sink.list(member.peerUrls(), (url, each) -> each.text(url));
        sink.list(member.clientUrls(), (url, each) -> each.text(url));
    }

    public static Member member(Source in) {
        long id = in.number();
        String name = in.text();
        List<String> peerUrls = in.list(Source::text);
        return new Member(id, name, peerUrls, in.list(Source::text));
    }
}
