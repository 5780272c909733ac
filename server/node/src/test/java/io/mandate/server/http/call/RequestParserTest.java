package io.mandate.server.http.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestParserTest {
    @Test
    void descriptorsAreBuiltBeforeTheFirstRequest() {
        List<String> called = new ArrayList<>();
        Message prototype = (Message) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Message.class}, (proxy, method, arguments) -> {
                    called.add(method.getName());
                    return method.invoke(Empty.getDefaultInstance(), arguments);
                });
        MethodDescriptor.Marshaller<Message> marshaller = ProtoUtils.marshaller(prototype);
        MethodDescriptor<Message, Message> put = MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("KV/Put")
                .build();
        ServerServiceDefinition service = ServerServiceDefinition.builder("KV")
                .addMethod(put, (call, headers) -> new ServerCall.Listener<>() {})
                .build();
        called.clear();

        RequestParser.before(
                service,
                1 << 20,
                PortMemory.of(MemoryBudget.ofHeap(32L << 20), new Refusals(new TextMetrics()), () -> false));

        assertThat(called).contains("getDescriptorForType");
    }
}
