package io.mandate.store.s3;

import static io.mandate.store.s3.SharedMinio.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.guard.Guard;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.ObjectDraft;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.testkit.GuardConformance;
import io.mandate.testkit.internal.LossyProxy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class ObjectGuardConformanceTest extends GuardConformance<ObjectDraft> {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final String path = S3Server.BUCKET + "/ledgers/" + UUID.randomUUID();
    private @Nullable LossyProxy proxy;

    private static ObjectGuard guard(URI object) {
        return ObjectGuard.on(CLIENT)
                .signer(Clients.SIGNER)
                .requestTimeout(Duration.ofSeconds(20))
                .build(object);
    }

    @Override
    protected Guard<ObjectDraft> open() {
        return guard(SERVER.uri(path));
    }

    @Override
    protected Guard<ObjectDraft> openLosingAnAnswer() throws IOException {
        proxy = new LossyProxy(SERVER.address(), 0);
        proxy.loseAnswerTo(request -> request.startsWith("PUT "));
        return guard(URI.create(Clients.url(proxy.address()) + "/" + path));
    }

    @Override
    protected Callable<?> createAsOthers() throws Exception {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write("theirs\n".getBytes(StandardCharsets.UTF_8));
        }
        Map<String, String> headers = Map.of(
                "Content-Type", "text/csv",
                "Content-Encoding", "gzip",
                "Content-Language", "de",
                "Content-Disposition", "attachment; filename=\"a  b.csv\"",
                "Cache-Control", "no-store, private",
                "Expires", "Thu, 01 Jan 2099 00:00:00 GMT",
                "x-amz-meta-author", "=?UTF-8?B?SsO2cmc=?=",
                "x-amz-storage-class", "REDUCED_REDUNDANCY",
                "x-amz-tagging", "keep=yes%20please&sum=1%2B1&empty=");
        OtherProgram.send(
                "PUT",
                SERVER.uri(path),
                packed.toByteArray(),
                headers.entrySet().stream()
                        .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
                        .toArray(String[]::new));
        assertThat(entries()).containsExactly("theirs");
        return () -> OtherProgram.attributes(SERVER.uri(path));
    }

    @AfterEach
    void closeProxy() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
    }

    @Override
    protected void append(ObjectDraft object, String entry) {
        object.write(Content.utf8(object.content().utf8() + entry + "\n")
                .as(object.content().type()));
    }

    @Override
    protected List<String> entries() {
        return guard(SERVER.uri(path))
                .read()
                .map(object -> object.content().utf8().lines().toList())
                .orElse(List.of());
    }
}
