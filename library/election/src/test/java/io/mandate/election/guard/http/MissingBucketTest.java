package io.mandate.election.guard.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mandate.election.guard.GuardException;
import io.mandate.fixtures.http.ObjectServer;
import java.net.http.HttpClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingBucketTest {
    @AutoClose
    private final ObjectServer server;

    private final ObjectGuard guard;

    MissingBucketTest() {
        server = new ObjectServer();
        guard = ObjectGuard.on(HttpClient.newHttpClient()).build(server.uri("bucket/manifest"));
    }

    private void answerNotFound(String code, String where) {
        byte[] page = ("<Error><Code>" + (where.equals("header") ? "" : code) + "</Code></Error>").getBytes(UTF_8);
        byte[] body = where.equals("gzip") ? Stamp.pack(page, "id", DoneOperations.NONE) : page;
        server.everyRequest = (exchange, put) -> {
            switch (where) {
                case "header" -> exchange.getResponseHeaders().set("x-ms-error-code", code);
                case "gzip" -> exchange.getResponseHeaders().set("Content-Encoding", "gzip");
                default -> exchange.getResponseHeaders().set("Content-Type", "application/xml");
            }
            exchange.sendResponseHeaders(404, body.length);
            exchange.getResponseBody().write(body);
            return false;
        };
    }

    @ParameterizedTest
    @CsvSource({"NoSuchBucket,body", "NoSuchBucket,gzip", "ContainerNotFound,body", "ContainerNotFound,header"})
    void aMissingBucketIsNotReadAsAMissingObject(String code, String where) {
        answerNotFound(code, where);

        assertThatExceptionOfType(GuardException.class)
                .isThrownBy(guard::read)
                .withMessageEndingWith("/bucket/manifest does not exist: create it, or correct the address");
    }

    @ParameterizedTest
    @CsvSource({"NoSuchKey,body", "NoSuchKey,gzip", "BlobNotFound,header"})
    void aMissingObjectIsEmpty(String code, String where) {
        answerNotFound(code, where);

        assertThat(guard.read()).isEmpty();
    }
}
