package io.mandate.store.s3;

import static io.mandate.store.s3.SharedMinio.SERVER;

import io.mandate.election.guard.Guard;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.ObjectDraft;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.testkit.GuardConformance;
import io.mandate.testkit.LossyProxy;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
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

    @AfterEach
    void closeProxy() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
    }

    @Override
    protected void append(ObjectDraft object, String entry) {
        object.write(Content.utf8(object.content().utf8() + entry + "\n"));
    }

    @Override
    protected List<String> entries() {
        return guard(SERVER.uri(path))
                .read()
                .map(object -> object.content().utf8().lines().toList())
                .orElse(List.of());
    }
}
