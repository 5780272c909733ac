package io.mandate.bench.measurement;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.mandate.bench.harness.UnaryClient;
import io.mandate.etcdapi.Compare;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Has one key of its own, and replaces its value on condition of the revision of its last write. No other client writes
 * the key, so a failed comparison is an error.
 */
final class CasClient extends UnaryClient<TxnRequest, TxnResponse> {
    private static final int VALUE_BYTES = 100;

    private final ByteString key;
    private long modRevision;
    private long swaps;

    /** @param key must not exist yet */
    CasClient(Channel channel, String key) {
        super(channel, KVGrpc.getTxnMethod());
        this.key = ByteString.copyFrom(key, StandardCharsets.UTF_8);
    }

    @Override
    protected TxnRequest request() {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setModRevision(modRevision))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(nextValue())))
                .build();
    }

    @Override
    protected Optional<String> accept(TxnResponse answer) {
        if (!answer.getSucceeded()) {
            return Optional.of("compare failed: revision " + modRevision + " of a key with a single writer");
        }
        modRevision = answer.getHeader().getRevision();
        return Optional.empty();
    }

    private ByteString nextValue() {
        ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES);
        value.putLong(0, ++swaps);
        return UnsafeByteOperations.unsafeWrap(value);
    }
}
