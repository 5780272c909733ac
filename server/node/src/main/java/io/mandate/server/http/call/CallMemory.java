package io.mandate.server.http.call;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.server.memory.Allowance;
import io.netty.channel.Channel;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory of one call: its own objects, its request, and the response bytes that its client has not
 * read yet. It reserves them in the {@link PortMemory}, and releases them when the call ends. Runs on the connection's
 * loop, except for {@link #answered} and the methods that count responses.
 */
public final class CallMemory {

    /** The estimated heap for the objects of one call, including a small request and a small answer. */
    static final int CALL_BYTES = 3 << 10;

    /** Requests up to this size, which are most, are covered by {@link #CALL_BYTES} and never wait for memory. */
    public static final int SMALL_REQUEST_BYTES = 256;

    static final int SMALL_ANSWER_BYTES = 1 << 10;

    /**
     * These calls wait for other clients, so they are charged as streams. Otherwise they could use up the memory of the
     * calls that would end their wait.
     */
    private static final Set<String> WAITING_METHODS = Set.of("v3lockpb.Lock/Lock", "v3electionpb.Election/Campaign");

    /** The methods with large answers that change nothing. */
    private static final Set<String> READING_METHODS =
            Set.of("etcdserverpb.KV/Range", "etcdserverpb.Lease/LeaseTimeToLive", "etcdserverpb.Lease/LeaseLeases");

    /**
     * Keep-alive streams are never paused for lack of memory: their responses are tiny, and a delay could expire a
     * lease.
     */
    private static final String RENEWALS = "etcdserverpb.Lease/LeaseKeepAlive";

    private final PortMemory port;
    private final MethodDescriptor<?, ?> method;
    private final Channel connection;
    private final Runnable resume;
    private final Allowance own;
    private long ownBytes;
    private volatile RequestQueue.@Nullable Ticket ticket;
    private UnsentAnswers.@Nullable Account account;
    private volatile boolean ended;

    /** @param resume is run on the connection's loop when a stream that had no room may send again */
    public CallMemory(PortMemory port, MethodDescriptor<?, ?> method, Channel connection, Runnable resume) {
        this.port = port;
        this.method = method;
        this.connection = connection;
        this.resume = resume;
        this.own = isLongLived(method) ? port.streams() : port.calls();
    }

    private static boolean isLongLived(MethodDescriptor<?, ?> method) {
        return method.getType() != MethodDescriptor.MethodType.UNARY
                || WAITING_METHODS.contains(method.getFullMethodName());
    }

    /** Counts the call until its {@link #end}. Returns the refusal if there is no room for it. */
    @Nullable
    public Status begin() {
        return reserve(CALL_BYTES);
    }

    private @Nullable Status reserve(long bytes) {
        if (!own.tryReserve(bytes)) {
            return refusal(own.refusal());
        }
        ownBytes += bytes;
        return null;
    }

    private static Status refusal(String reason) {
        return Status.RESOURCE_EXHAUSTED.withDescription("mandate: " + reason);
    }

    /**
     * Decides when a request that is not small may be parsed. {@code decided} gets OK or the refusal, at once or later
     * on the loop; it is not called after the call's end.
     */
    public void admit(long wireBytes, long heapBytes, Consumer<Status> decided) {
        if (own == port.streams()) {
            Status refusal = reserve(heapBytes);
            decided.accept(refusal == null ? Status.OK : refusal);
            return;
        }
        RequestQueue.Ticket entered = new RequestQueue.Ticket(
                wireBytes,
                heapBytes,
                () -> CallConnection.onLoop(connection, () -> {
                    if (!ended) {
                        decided.accept(Status.OK);
                    }
                }));
        ticket = entered;
        switch (port.requests().enter(entered)) {
            case NOW -> decided.accept(Status.OK);
            case REFUSED -> decided.accept(refusal(port.requests().refusal()));
            case LATER -> {}
        }
    }

    /** Charges further heap to the request that was admitted. */
    public void grow(long heapBytes) {
        RequestQueue.Ticket entered = ticket;
        if (entered != null) {
            port.requests().grow(entered, heapBytes);
        } else {
            own.add(heapBytes);
            ownBytes += heapBytes;
        }
    }

    /**
     * Releases the memory of the request. The service is done with it, although the client may take long to read the
     * answer.
     */
    public void answered() {
        RequestQueue.Ticket entered = ticket;
        if (entered != null) {
            ticket = null;
            port.requests().leave(entered);
        }
    }

    /** The call's account of unsent bytes. It is created on demand, because most calls need none. */
    private synchronized UnsentAnswers.Account account() {
        if (account == null) {
            account = port.unsent().new Account(connection, resume);
            if (ended) {
                account.end();
            }
        }
        return account;
    }

    /** Counts the only answer of a call. Returns the refusal if it must not be sent. */
    @Nullable
    public Status holdAnswer(long bytes) {
        if (bytes <= SMALL_ANSWER_BYTES || account().tryAdd(bytes)) {
            return null;
        }
        Status refusal = refusal(port.unsent().refusal());
        // Only reads get RESOURCE_EXHAUSTED, because clients take that code to mean that a write was not applied.
        return READING_METHODS.contains(method.getFullMethodName())
                ? refusal
                : Status.UNAVAILABLE.withDescription(
                        refusal.getDescription() + ". The request was carried out, and only its answer is dropped");
    }

    /**
     * Counts a long answer that cannot be sent in pieces. Returns the reason if there is no room for it.
     *
     * @param entries the number of elements in the answer. Their objects are charged twice, because they are on the
     *     heap, whose share for answers is half as large as the share for unsent bytes to which they are charged
     */
    @Nullable
    String holdWhole(long wireBytes, long entries) {
        long bytes = wireBytes + 2 * entries * AnswerSize.KEY_VALUE_BYTES;
        if (bytes > port.unsent().bytesMax()) {
            return "the answer needs more than " + port.unsent().bytesMax() + " bytes, and this node cannot send it in"
                    + " pieces (see long-answers-whole in its log): read in pages (limit)";
        }
        return account().tryAdd(bytes) ? null : port.unsent().refusal();
    }

    /** Charges a message of a stream. The charge lasts until all of the stream's messages have been {@link #sent}. */
    public void holdMessage(long bytes) {
        account().add(bytes, false);
    }

    /** As {@link #holdMessage}, for a piece of a long response, which also holds heap until it is completely sent. */
    public void holdPiece(long bytes) {
        account().add(bytes, true);
    }

    public void sent() {
        account().sent(Long.MAX_VALUE);
    }

    /** One message that was counted has been sent. */
    public void sent(long bytes) {
        account().sent(bytes);
    }

    /** Whether there is room for the next message of a stream. */
    public boolean mayStream() {
        return method.getFullMethodName().equals(RENEWALS) || account().mayStream();
    }

    /** Releases everything. Idempotent. */
    public void end() {
        synchronized (this) {
            ended = true;
            if (account != null) {
                account.end();
            }
        }
        answered();
        own.release(ownBytes);
        ownBytes = 0;
    }
}
