package io.mandate.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.mandate.election.store.records.CasStore;
import io.mandate.store.aws.AwsClient;
import io.mandate.testkit.CasStoreConformance;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Two servers with S3's interface that compare and write in two steps, so that two candidates would lead. The
 * conformance suite must fail on them: otherwise it would prove nothing for the stores that pass.
 */
@Tag("servers")
class UnsafeServersTest {
    /** What the suite says of several writers that were all accepted. */
    private static final String SEVERAL = "writers of test/";

    /** Of the server under test. */
    @SuppressWarnings("NullAway.Init") // Set before the suite runs.
    private static S3AsyncClient client;

    /** The suite on that server. The build does not run nested classes by themselves. */
    static final class Suite extends CasStoreConformance {
        @Override
        protected CasStore connect() {
            return new S3Records(
                    AwsClient.of(client), S3Options.of(S3Server.BUCKET).withTimeout(Duration.ofSeconds(30)));
        }
    }

    /** The messages of the checks that have failed. */
    private static List<String> failures(UnsafeServer server, String... checks) throws Exception {
        try (server;
                AwsClient<S3AsyncClient> own = Clients.own(server.address(), Clients.OPTIONS.timeout())) {
            client = own.get();
            server.createBucket(client);
            LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
            for (String check : checks) {
                request.selectors(selectMethod(Suite.class, check));
            }
            SummaryGeneratingListener results = new SummaryGeneratingListener();
            LauncherFactory.create().execute(request.build(), results);
            List<String> messages = results.getSummary().getFailures().stream()
                    .map(failure -> String.valueOf(failure.getException().getMessage()))
                    .toList();
            messages.forEach(System.out::println);
            return messages;
        }
    }

    @Test
    void s3MockCreatesAnObjectTwice() throws Exception {
        assertThat(failures(UnsafeServer.s3Mock(), "oneOfSixteenConcurrentCreatorsSucceeds"))
                .singleElement()
                .asString()
                .contains(SEVERAL);
    }

    @Test
    void s3ProxyReplacesAnObjectTwice() throws Exception {
        assertThat(failures(UnsafeServer.s3Proxy(), "oneOfSixteenConcurrentWritersSucceeds"))
                .singleElement()
                .asString()
                .contains(SEVERAL);
    }
}
