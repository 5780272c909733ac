package io.mandate.store.consul;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client without a namespace keeps its records where release 0.0.2 kept them with one. */
@Timeout(120)
class NamespacesTest {
    @AutoClose
    private final EnterpriseStandIn consul = new EnterpriseStandIn();

    private final ConsulOptions plain = ConsulOptions.of(consul.address()).withTimeout(Duration.ofSeconds(30));
    private final ConsulOptions team = plain.withNamespace("team");

    NamespacesTest() throws IOException {}

    /** The token of the next leader, who is in a new process. */
    private static long nextToken(ConsulOptions options) {
        try (LeaseStore store = ConsulStore.connect(options)) {
            CasResult result =
                    store.compareAndSet("k", 0, "v", 0).toCompletableFuture().join();
            long token = ((CasResult.Written) result).entry().creation();
            store.delete("k", token).toCompletableFuture().join();
            return token;
        }
    }

    @Test
    void recordsAreInTheNamespaceAndThePartitionThatAreNamed() {
        nextToken(team);
        nextToken(team.withPartition("east"));

        assertThat(consul.scopes()).containsExactlyInAnyOrder("default/team", "east/team");
    }

    @Test
    void tokensGoOnWhereTheyWereAndWithThoseWhoNameNoNamespace() {
        long first = nextToken(plain);
        long second = nextToken(team);

        assertThat(second).isGreaterThan(first);
        assertThat(nextToken(plain)).isGreaterThan(second);
        assertThat(consul.scopes()).containsExactly("default/default");
    }

    @Test
    void recordsThatOthersCreateLaterDoNotDrawAClientAway() {
        nextToken(team);
        long last = nextToken(team);
        nextToken(plain);

        assertThat(nextToken(team)).isEqualTo(last + 1);
    }

    @Test
    void recordsInTheNamespaceOfTheTokenAreFoundAgainWithAnotherToken() {
        nextToken(plain);
        nextToken(plain.withToken("team"));
        long last = nextToken(team.withToken("team"));

        assertThat(nextToken(team)).isEqualTo(last + 1);
    }

    @Test
    void theKeyInTheWarningMakesAClientUseItsNamespace() {
        nextToken(plain);
        consul.put("default/team", "mandate/in-use", "");

        assertThat(nextToken(team)).isEqualTo(1);
    }

    @Test
    void aFailureDecidesNothing() {
        nextToken(plain);
        try (LeaseStore store = ConsulStore.connect(team)) {
            consul.leaderless = true;
            assertThatThrownBy(store.read("k").toCompletableFuture()::join).hasMessageContaining("No cluster leader");
            consul.leaderless = false;

            assertThat(store.read("k").toCompletableFuture().join()).isEmpty();
            assertThat(consul.scopes()).containsExactly("default/default");
        }
    }

    @Test
    void aWatchIsWhereTheRecordsAre() {
        assertThat(watchOf(team.withPartition("east"))).endsWith("&ns=team&partition=east");
        nextToken(plain.withRoot("earlier"));
        assertThat(watchOf(team.withRoot("earlier"))).doesNotContain("ns=");
    }

    private String watchOf(ConsulOptions options) {
        try (ConsulRecords records = new ConsulRecords(options)) {
            records.watch("keys/1", () -> {});
            return eventually("a watch", () -> consul.lastWatch, watch -> watch.startsWith("/v1/kv/" + options.root()));
        }
    }
}
