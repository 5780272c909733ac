package io.mandate.verify.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.Compare;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.WatchRequest;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Requests as they arrive at the client port: in JSON, and in protobuf, whose fields are counted first. */
final class GatewayForms {
    /** So small that an input can exceed it. */
    private static final int MESSAGE_BYTES_MAX = 2 << 10;

    private static final Hidden PARSE = Hidden.method("server.http.gateway.GatewayJson", "parse", 3);

    private GatewayForms() {}

    static List<Form> all() throws Exception {
        Object parser = Hidden.constructor("server.http.call.RequestParser", 3)
                .call(ServerMethodDefinition.create(KVGrpc.getTxnMethod(), (call, headers) -> null), 256, null);
        return List.of(
                json(TxnRequest.getDefaultInstance(), JsonFormat.printer().print(transaction())),
                json(
                        WatchRequest.getDefaultInstance(),
                        "{\"create_request\":{\"key\":\"YQ==\",\"filters\":[\"NOPUT\",1],\"start_revision\":1e2}}\n"
                                + "{\"cancel_request\":{\"watch_id\":\"1\"},\"unknown\":[null,{}]}"),
                json(LeaseGrantRequest.getDefaultInstance(), "{\"TTL\":5,\"ID\":\"-7\"}"),
                new Form(
                        "protobuf",
                        Form.NeverRefused.class,
                        input -> ((MethodDescriptor.Marshaller<?>) parser).parse(new ByteArrayInputStream(input)),
                        List.of(transaction().toByteArray())));
    }

    private static Form json(Message prototype, String seed) {
        return new Form(
                prototype.getDescriptorForType().getName(),
                StatusRuntimeException.class,
                input -> PARSE.call(Unpooled.wrappedBuffer(input), prototype, MESSAGE_BYTES_MAX),
                List.of(seed.getBytes(StandardCharsets.UTF_8)));
    }

    static TxnRequest transaction() {
        ByteString key = ByteString.copyFromUtf8("a");
        ByteString end = ByteString.copyFromUtf8("z");
        RequestOp.Builder range = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder()
                        .setKey(key)
                        .setRangeEnd(end)
                        .setLimit(2)
                        .setRevision(3)
                        .setMinModRevision(1)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setSortTarget(RangeRequest.SortTarget.MOD));
        RequestOp.Builder delete = RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(key)
                        .setRangeEnd(end)
                        .setPrevKv(true));
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setResult(Compare.CompareResult.GREATER)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(1))
                .addSuccess(range)
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(end)
                                .setLease(7)))
                .addFailure(RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder().addSuccess(delete)))
                .build();
    }
}
