package io.mandate.guard.kafka;

import static io.mandate.guard.kafka.Resource.term;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.StaleTokenException;
import java.util.Map;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Events that concern a whole cluster, so that each test has its own. */
@Tag("long")
class BrokerEventsTest {
    @Test
    void theFenceOutlivesTheTransactionalId() {
        try (Cluster cluster = new Cluster(
                        "transactional.id.expiration.ms=3000",
                        "transaction.remove.expired.transaction.cleanup.interval.ms=500");
                Resource resource = new Resource(cluster)) {
            KafkaGuard<String, String> stale = resource.open();
            KafkaGuard<String, String> successor = resource.open();
            stale.update(term(1), resource.sending("old"));
            successor.update(term(2), resource.sending("new"));

            eventually(
                    "the id has expired",
                    () -> Cluster.await(cluster.admin.listTransactions().all()).isEmpty());

            assertThatThrownBy(() -> stale.update(term(1), resource.sending("stale")))
                    .isInstanceOf(StaleTokenException.class);
            successor.update(term(2), resource.sending("newer"));
            assertThat(resource.entries()).containsExactly("old", "new", "newer");
        }
    }

    @Test
    void aClusterWithTheEarlierProtocolOfTransactionsIsRefused() {
        try (Cluster cluster = new Cluster();
                Resource resource = new Resource(cluster)) {
            FeatureUpdate earlier = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
            Cluster.await(cluster.admin
                    .updateFeatures(Map.of("transaction.version", earlier), new UpdateFeaturesOptions())
                    .all());

            eventually("the guard refuses", () -> {
                try (KafkaGuard<String, String> guard = resource.open()) {
                    guard.fence(term(1));
                    return false;
                } catch (GuardException refused) {
                    return String.valueOf(refused.getMessage()).contains("has transaction.version 1");
                }
            });
        }
    }
}
