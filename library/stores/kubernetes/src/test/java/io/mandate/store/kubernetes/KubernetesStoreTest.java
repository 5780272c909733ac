package io.mandate.store.kubernetes;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Leader;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.fixtures.KubeApiServer;
import io.mandate.store.support.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What happens to elections on a real API server. */
@Tag("servers")
@Timeout(600)
class KubernetesStoreTest {
    /** Longer than the server takes to start on a busy machine: no test waits for it. */
    private static final Duration TTL = Duration.ofMinutes(5);

    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
    private static final String ROLES = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";

    @AutoClose
    private static KubeApiServer cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = KubeApiServer.onEtcd(TestFiles.AUTHORITY);
    }

    @Nested
    class LikeKubectl extends SameUserAsKubectl {
        LikeKubectl(@TempDir Path directory) {
            super(cluster, directory);
        }
    }

    private static <A> A soon(CompletableFuture<A> answer) throws Exception {
        return answer.get(3, TimeUnit.MINUTES);
    }

    private static Answer admin(String method, String path, String body) throws Exception {
        try (ApiClient admin = new ApiClient(Users.options(cluster, "admin"))) {
            Answer answer = soon(admin.send(false, method, path, body));
            assertThat(answer.status()).as(answer.problem("default")).isBetween(200, 201);
            return answer;
        }
    }

    private static Election candidate(LeaseStore store, String name, String who) {
        return Election.on(store).name(name).ttl(TTL).candidate(who).join();
    }

    @Test
    void aTermOutlivesARestartOfTheServerAndTheNextLeaderFollowsAtOnce() throws Exception {
        try (LeaseStore one = KubernetesStore.connect(Users.options(cluster, "admin"));
                LeaseStore two = KubernetesStore.connect(Users.options(cluster, "admin"));
                Election first = candidate(one, "restart", "first");
                Election second = candidate(two, "restart", "second")) {
            Leadership leading = soon(first.lead());
            CompletableFuture<Leadership> waiting = second.lead();
            eventually("both are candidates", () -> soon(first.candidates()).equals(List.of("first", "second")));

            cluster.kill();
            assertThatThrownBy(() -> soon(second.leader())).hasCauseInstanceOf(StoreException.class);
            cluster.restart();

            leading.term().requireValid(Duration.ZERO);
            assertThat(soon(second.leader()))
                    .contains(new Leader("first", leading.term().token()));
            leading.close();
            try (Leadership next = soon(waiting)) {
                assertThat(next.term().token()).isGreaterThan(leading.term().token());
            }
        }
    }

    @Test
    void aStoreCanBeOpenedBeforeTheServerRuns() throws Exception {
        KubernetesOptions options = Users.options(cluster, "admin");
        cluster.kill();
        try (LeaseStore store = KubernetesStore.connect(options);
                Election election = candidate(store, "early", "only")) {
            assertThatThrownBy(() -> soon(election.leader())).hasMessageContaining(options.server() + "");
            CompletableFuture<Leadership> leading = election.lead();
            cluster.restart();
            soon(leading).close();
        }
    }

    @Test
    void aUserNeedsTheRoleThatTheMessageNames() throws Exception {
        try (LeaseStore store = KubernetesStore.connect(Users.options(cluster, "guest"));
                Election election = candidate(store, "permitted", "only")) {
            assertThatThrownBy(() -> soon(election.leader()))
                    .hasMessageContaining("--verb=get,create,update,watch --resource=leases.coordination.k8s.io")
                    .hasMessageContaining("--user=guest");

            admin("POST", ROLES + "/roles", """
                    {"metadata": {"name": "mandate"}, "rules": [{
                       "apiGroups": ["coordination.k8s.io"], "resources": ["leases"],
                       "verbs": ["get", "create", "update", "watch"]}]}""");
            admin("POST", ROLES + "/rolebindings", """
                    {"metadata": {"name": "mandate"},
                     "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "mandate"},
                     "subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "guest"}]}""");

            soon(election.lead()).close();
        }
    }

    @Test
    void aMissingNamespaceIsNamedAndMayBeCreatedLater() throws Exception {
        try (LeaseStore store =
                        KubernetesStore.connect(Users.options(cluster, "admin").withNamespace("later"));
                Election election = candidate(store, "namespace", "only")) {
            assertThatThrownBy(() -> soon(election.leader())).hasMessageContaining("kubectl create namespace later");

            admin("POST", "/api/v1/namespaces", "{\"metadata\": {\"name\": \"later\"}}");

            soon(election.lead()).close();
        }
    }

    @Test
    void aPodGoesOnWhenItsExpiredTokenHasBeenReplaced(@TempDir Path account) throws Exception {
        Files.writeString(account.resolve("namespace"), "default");
        Files.writeString(account.resolve("ca.crt"), cluster.authority());
        Files.writeString(account.resolve("token"), "expired");
        Map<String, String> environment = Map.of(
                "KUBERNETES_SERVICE_HOST",
                "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                String.valueOf(cluster.address().getPort()));
        try (LeaseStore store =
                KubernetesStore.connect(new Pod(environment, account).options().withTimeout(Duration.ofSeconds(10)))) {
            assertThatThrownBy(() -> soon(store.read("any").toCompletableFuture()))
                    .hasMessageContaining("401")
                    .hasMessageContaining("Give a token");

            Files.writeString(account.resolve("token"), "admin");

            assertThat(soon(store.read("any").toCompletableFuture())).isEmpty();
        }
    }

    @Test
    void applicationsWithDifferentPrefixesShareANamespace() throws Exception {
        try (LeaseStore one =
                        KubernetesStore.connect(Users.options(cluster, "admin").withPrefix("billing"));
                LeaseStore two =
                        KubernetesStore.connect(Users.options(cluster, "admin").withPrefix("shipping"));
                Election ofBilling = candidate(one, "nightly", "one");
                Election ofShipping = candidate(two, "nightly", "two");
                Leadership first = soon(ofBilling.lead());
                Leadership second = soon(ofShipping.lead())) {
            assertThat(List.of(first, second))
                    .allSatisfy(leading -> leading.term().requireValid(Duration.ZERO));
        }
    }

    /** Some servers would create it again, with the old content. */
    @Test
    void aDeletedLeaseStaysDeletedAndTheNextOneHasAnotherVersion() throws Exception {
        try (LeaseObjects records = new LeaseObjects(Users.options(cluster, "admin"))) {
            String absent = soon(records.read("test/1").toCompletableFuture()).version();
            String version = write(records, absent, "first").orElseThrow();
            admin("DELETE", LEASES + "/mandate-test-1", "");

            assertThat(write(records, version, "late")).isEmpty();
            assertThat(soon(records.read("test/1").toCompletableFuture()).isAbsent())
                    .isTrue();
            assertThat(write(records, absent, "first")).isPresent().get().isNotEqualTo(version);
            assertThat(write(records, version, "late")).isEmpty();
        }
    }

    private static Optional<String> write(LeaseObjects records, String version, String content) throws Exception {
        return soon(records.compareAndSet("test/1", version, content, "a test").toCompletableFuture());
    }

    /** What {@code kubectl get lease} shows. */
    @Test
    void peopleSeeWhoLeads() throws Exception {
        try (LeaseStore store =
                        KubernetesStore.connect(Users.options(cluster, "admin").withPrefix("people"));
                Election election = candidate(store, "billing", "host-7");
                Leadership leading = soon(election.lead())) {
            String selected = "?labelSelector=mandate.io/prefix%3Dpeople,mandate.io/kind%3Dkeys";
            List<Json> leases =
                    admin("GET", LEASES + selected, "").object().get("items").elements();

            assertThat(leases)
                    .extracting(lease -> lease.text("spec", "holderIdentity"))
                    .contains("billing/: host-7");
            assertThat(leading).isNotNull();
        }
    }
}
