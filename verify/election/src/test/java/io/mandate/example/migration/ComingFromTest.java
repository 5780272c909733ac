package io.mandate.example.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.ElectionExtension;
import io.mandate.testkit.MandateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The examples for users of other libraries work, and the guide quotes one of them as it is compiled. */
@ExtendWith(ElectionExtension.class)
@Timeout(60)
class ComingFromTest {
    private static final Path GUIDE = Path.of("../../docs/library/migration.md");
    private static final Path EXAMPLES = Path.of("src", "test", "java", "io", "mandate", "example", "migration");

    @Test
    void theGuideQuotesTheExampleAsItIs() throws IOException {
        String source = Files.readString(EXAMPLES.resolve("FromKubernetesClient.java"));
        int begin = source.indexOf("    /** Was:");
        String method = source.substring(begin, source.lastIndexOf("\n}\n"))
                .stripIndent()
                .strip();
        assertThat(Files.readString(GUIDE)).contains(method);
    }

    @Test
    void aLeaderSelectorsWorkRunsUntilItsThreadIsInterrupted(MandateStore store) throws Exception {
        BlockingQueue<String> steps = new LinkedBlockingQueue<>();
        Thread leader = new Thread(() -> {
            try {
                FromCurator.lead(store.connect(), "host-7", () -> steps.add("step"));
            } catch (InterruptedException end) {
                steps.add("interrupted");
            }
        });
        leader.start();
        assertThat(steps.poll(30, TimeUnit.SECONDS)).isEqualTo("step");
        leader.interrupt();
        leader.join();
        assertThat(steps).contains("interrupted");
    }

    @Test
    void aScheduleIsStartedAndClosed(MandateStore store) {
        try (Election election = Election.on(store.connect()).name("schedules").join();
                LeaderSchedule nightly = FromShedLock.nightly(election, (term, slot) -> {})) {
            assertThat(nightly.name()).isEqualTo("nightly");
        }
    }

    @Test
    void aControllersCallbacksAreCalled(MandateStore store) throws Exception {
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        LeaseStore connection = store.connect();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        Runnable leadsUntilStopped = () -> {
            calls.add("start");
            stopped.join();
            calls.add("end");
        };
        Election candidate =
                FromKubernetesClient.candidate(connection, "pod-1", leadsUntilStopped, () -> stopped.complete(null));
        assertThat(calls.poll(30, TimeUnit.SECONDS)).isEqualTo("start");

        candidate.close();

        assertThat(calls).containsExactly("end");
    }

    @Test
    void aLockIsHeldDuringTheSection(MandateStore store) throws Exception {
        try (DistributedLock lock =
                Election.on(store.connect()).name("invoice-7").lock()) {
            assertThat(FromSpringIntegration.withLock(lock, token -> {
                        assertThat(token).isPositive();
                        try {
                            assertThat(lock.tryAcquire()).isEmpty();
                        } catch (InterruptedException unexpected) {
                            throw new AssertionError(unexpected);
                        }
                    }))
                    .isTrue();
        }
    }

    @Test
    void aCampaignGetsAToken(MandateStore store) throws Exception {
        try (Election election = Election.on(store.connect()).name("jobs").join();
                Leadership leading = FromJetcd.campaign(election).get(30, TimeUnit.SECONDS)) {
            assertThat(leading.term().token()).isPositive();
        }
    }
}
