package io.mandate.server.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.AuthRoleAddRequest;
import io.mandate.etcdapi.MemberRemoveRequest;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.TxnRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayJsonTest {
    private static List<Message> parse(String body, Charset charset, Message prototype) {
        return GatewayJson.parse(Unpooled.wrappedBuffer(body.getBytes(charset)), prototype, 2 << 20);
    }

    private static void assertRefused(Message prototype, String body, String... parts) {
        assertThatThrownBy(() -> parse(body.replace('\'', '"'), StandardCharsets.UTF_8, prototype))
                .hasMessageStartingWith("INVALID_ARGUMENT")
                .hasMessageContainingAll(parts);
    }

    @Test
    void aValueOfAnotherKindIsNotRetyped() {
        Message put = PutRequest.getDefaultInstance();
        assertRefused(put, "{'value':1234}", "value is a number, but must be a string in base64");
        assertRefused(put, "```json\n{}\n```", "code fence");
        assertRefused(put, "{'value':true}", "value is a boolean");
        assertRefused(put, "{'value':['YQ==']}", "value is a list");
        assertRefused(put, "{'value':'YQ==','value':'Yg=='}", "value is given twice");
        assertRefused(AuthRoleAddRequest.getDefaultInstance(), "{'name':12}", "name is a number");
        assertRefused(AuthRoleAddRequest.getDefaultInstance(), "{'name':'\\ud800'}", "name must be a string of");
    }

    @Test
    void aRefusalNamesFieldPositionAndLimit() {
        Message txn = TxnRequest.getDefaultInstance();
        assertRefused(
                txn,
                "{'success':[{},\n{'request_put':{'value':'hello'}}]}",
                "success[1].request_put.value must be a string in base64 (near line 2, column 32)");
        assertRefused(txn, "{'compare':[{'lease':9223372036854775808}]}", "compare[0].lease", "to 9223372036854775807");
        assertRefused(txn, "{'compare':[{'version':1.5}]}", "compare[0].version must be a whole number");
        assertRefused(txn, "{'compare':[{'result':'SAME'}]}", "one of EQUAL, GREATER");
        assertRefused(txn, "{'compare':[{'version':1,'lease':1}]}", "lease cannot be given together with version");
        assertRefused(txn, "{'compare':{}}", "compare is an object, but must be a list");
        assertRefused(txn, "{'success':[{'request_txn':".repeat(257) + "{}", "more than 512 objects");
        assertRefused(
                txn, "{'unknown':" + "[".repeat(1024) + "]".repeat(1024) + "}", "more than 1024 objects and lists");
        assertRefused(txn, "{\n'compare' []}", "not JSON (near line 2");
        assertRefused(txn, "{'compare':[", "ends too early");
    }

    @Test
    void allFormsOfARequestAreTheSameRequest() throws IOException {
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(ByteString.fromHex("fbff"))
                .setLimit(1000)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setKeysOnly(true)
                .build();
        String printed = JsonFormat.printer().print(range);
        for (String body : List.of(
                printed,
                "\uFEFF" + printed + "\r\n",
                "{key:'-_8',limit:1e3,sort_order:2,keys_only:'true',range_end:null,unknown:[{}]}",
                "{key:'+/\\n8=\\n',limit:1000.0,sortOrder:'2',keysOnly:true}")) {
            assertThat(parse(body, StandardCharsets.UTF_8, range)).containsExactly(range);
        }
        assertThat(parse(printed + printed, StandardCharsets.UTF_8, range)).hasSize(2);
        assertThat(parse("\uFEFF \n", StandardCharsets.UTF_8, range)).isEmpty();
        assertThat(parse(
                        "{ID:'18446744073709551615'}",
                        StandardCharsets.UTF_8,
                        MemberRemoveRequest.getDefaultInstance()))
                .containsExactly(MemberRemoveRequest.newBuilder().setID(-1).build());
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, Müller", "UTF-16, Miller", "UTF-16LE, Miller"})
    void anotherEncodingIsRefused(String charset, String name) {
        String body = "{\"name\":\"" + name + "\"}";

        assertThatThrownBy(() -> parse(body, Charset.forName(charset), AuthRoleAddRequest.getDefaultInstance()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "not UTF-8");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aBodyOfOneLongWordIsRefused() {
        ByteBuf body = Unpooled.copiedBuffer("x".repeat(1_000_000), StandardCharsets.UTF_8);

        assertThatThrownBy(() -> GatewayJson.parse(body, PutRequest.getDefaultInstance(), 2 << 20))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("the body is no PutRequest");
    }

    @Test
    void aLargeValueIsTheSameInEachFormOfBase64() {
        byte[] value = new byte[300_001];
        new Random(1).nextBytes(value);
        PutRequest put =
                PutRequest.newBuilder().setValue(ByteString.copyFrom(value)).build();
        for (Base64.Encoder encoder :
                List.of(Base64.getEncoder(), Base64.getUrlEncoder().withoutPadding(), Base64.getMimeEncoder())) {
            String body = "\uFEFF{\"value\":\"" + encoder.encodeToString(value) + "\"}";
            assertThat(parse(body, StandardCharsets.UTF_8, put)).containsExactly(put);
        }
        assertRefused(put, "{'value':'" + "A".repeat((80 << 10) - 2) + "==AAAA'}", "must be a string in base64");
    }
}
