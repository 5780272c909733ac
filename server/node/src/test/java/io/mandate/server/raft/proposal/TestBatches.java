package io.mandate.server.raft.proposal;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.RaftSettings;
import java.util.stream.Stream;

/** Batches of requests, which only the test completes. */
public final class TestBatches {
    /** So large that the fixed bounds are reached first. */
    static final MemoryBudget MEMORY = MemoryBudget.ofHeap(8L << 30);

    static final ProposalQueue QUEUE = new ProposalQueue(RaftSettings.DEFAULT, MEMORY, System::nanoTime);

    private TestBatches() {}

    public static Proposal put(String key) {
        Request request = Request.of(TxnOperation.Put.of(Bytes.utf8(key), Bytes.utf8("v")));
        return QUEUE.proposal(request, RequestCodec.size(request));
    }

    public static RequestBatch of(String... keys) {
        return RequestBatch.of(Stream.of(keys).map(TestBatches::put).toList(), QUEUE.limits());
    }

    /** A batch in a format that no release has yet. */
    public static RequestBatch ofALaterFormat() {
        RequestBatch batch = of("k");
        batch.entry()[RequestBatch.ENTRY_HEADER_BYTES]++;
        return batch;
    }
}
