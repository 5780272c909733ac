package io.mandate.verify.runbooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.verify.process.ServerKind;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Each runbook has the same outcome with both products, unless its test names the difference. */
@Tag("servers")
@Tag("rehearsal")
@Timeout(600)
@ParameterizedClass
@EnumSource(ServerKind.class)
class RunbooksTest {
    private static final String EXISTING = " --initial-cluster-state existing";
    private static final String NEW_TOKEN = " --initial-cluster-token another";
    private static final String[] OTHER_CLUSTER = {"cluster ID mismatch", "one node belongs to cluster"};

    private final ServerKind product;

    @TempDir
    Path home;

    private Site site;

    RunbooksTest(ServerKind product) {
        this.product = product;
    }

    @BeforeEach
    void open() {
        site = new Site(product, home);
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void theOnlyMemberGetsAnotherNameAddressAndToken() {
        site.found(1);
        site.stop(1);
        site.start(2, site.member(2, "v1", 2) + NEW_TOKEN);
        site.assertServe(2);
    }

    /** As under kubeadm, the restore is told the directory alone. */
    @Test
    void aRestoreWithoutTheNodesNameServesAndGrows() {
        site.found(1);
        site.etcdctl(1, "snapshot save saved");
        site.stop(1);
        site.restore("saved --data-dir restored --skip-hash-check=true");
        site.start(1, site.member(1, "restored", 1));
        site.assertServe(1);

        String id = site.etcdctl(1, "member list").split(",", 2)[0];
        site.etcdctl(1, "member update " + id + " --peer-urls " + site.peerUrl(1));
        site.etcdctl(1, "member add n2 --peer-urls " + site.peerUrl(2));
        site.start(2, site.member(2, "v2", 1, 2) + EXISTING);
        site.assertServe(1, 2);
    }

    @Test
    void aCopyOfEtcdsDatabaseIsRestoredAndServedWithoutTheGateway() throws Exception {
        try (Site former = new Site(ServerKind.ETCD, home)) {
            former.found(1);
            former.stop(1);
        }
        assertThatThrownBy(() -> site.restore("v1/member/snap/db --data-dir refused"))
                .hasMessageContaining("--skip-hash-check");
        site.restore("v1/member/snap/db --skip-hash-check " + site.member(1, "restored", 1));
        site.start(1, site.member(1, "restored", 1) + " --enable-grpc-gateway=false");
        site.assertServe(1);

        assertThat(statusOf(request("/health"))).isEqualTo(200);
        assertThat(statusOf(request("/v3/maintenance/status").POST(HttpRequest.BodyPublishers.ofString("{}"))))
                .isEqualTo(404);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(site.clientUrl(1) + path)).version(HttpClient.Version.HTTP_1_1);
    }

    private static int statusOf(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    @Tag("long")
    void threeShrinkToOneAndGrowAgainOnRetainedVolumes() {
        site.found(1, 2, 3);
        for (int host : List.of(3, 2)) {
            site.etcdctl(1, "member remove " + site.idOf(host, 1));
            site.awaitEnd(host);
        }
        site.stop(1);
        site.start(1, site.member(1, "v1", 1, 2, 3));
        site.assertServe(1);

        for (int host : List.of(2, 3)) {
            int[] hosts = IntStream.rangeClosed(1, host).toArray();
            site.etcdctl(1, "member add n" + host + " --peer-urls " + site.peerUrl(host));
            site.start(host, site.member(host, "v" + host, hosts) + EXISTING);
            site.assertKeptOut(host, "removed from the cluster");
            site.stop(host);
            site.start(host, site.member(host, "emptied" + host, hosts) + EXISTING);
            site.assertServe(hosts);
        }
    }

    @Test
    @Tag("long")
    void allHostsAreRenamedAndMoveOneAfterTheOther() {
        site.found(1, 2, 3);
        int[] hosts = {1, 2, 3};
        for (int host : List.of(1, 2, 3)) {
            int other = hosts[host % 3];
            site.etcdctl(other, "member update " + site.idOf(host, other) + " --peer-urls " + site.peerUrl(host + 3));
            site.stop(host);
            hosts[host - 1] = host + 3;
            site.start(host + 3, site.member(host + 3, "v" + host, 4, 5, 6) + NEW_TOKEN);
            site.assertServe(hosts);
        }
    }

    /** The members look for each other at the old addresses, so one of them begins the cluster again. */
    @Test
    @Tag("long")
    void allAddressesChangeAtOnce() {
        site.found(1, 2, 3);
        site.stop(1, 2, 3);
        List.of(4, 5, 6).forEach(host -> site.start(host, site.member(host, "v" + (host - 3), 4, 5, 6)));
        site.assertKeptOut(4, "failed to publish local member", "--force-new-cluster");
        List.of(4, 5, 6).forEach(host -> site.process(host).kill9());

        site.start(4, site.member(4, "v1", 4) + " --force-new-cluster");
        site.assertServe(4);
    }

    @Test
    @Tag("long")
    void aRestoreIntoOneVolumeOfThreeDoesNotReachTheOthers() {
        site.found(1, 2, 3);
        site.etcdctl(1, "snapshot save saved");
        site.stop(3);
        site.restore("saved " + site.member(3, "restored", 1, 2, 3) + NEW_TOKEN);
        site.start(3, site.member(3, "restored", 1, 2, 3));
        site.assertKeptOut(3, OTHER_CLUSTER);
        site.assertServe(1, 2);
        site.process(3).kill9();

        site.restore("saved --data-dir alone");
        site.start(3, site.member(3, "alone", 1, 2, 3));
        if (product == ServerKind.ETCD) {
            // It is a second store, which the fault model rules out for Mandate.
            site.assertServe(3);
            assertThat(site.etcdctl(3, "get probe")).isNotEqualTo(site.etcdctl(1, "get probe"));
        } else {
            assertThat(site.awaitEnd(3)).contains("To serve these data").doesNotContain("empty");
        }
        site.stop(3);
        site.start(3, site.member(3, "v3", 1, 2, 3));
        site.assertServe(1, 2, 3);
    }

    @Test
    @Tag("long")
    void aVolumeOfAnEarlierClusterNeitherJoinsNorStopsTheNewOne() {
        site.found(1, 2, 3);
        site.stop(1, 2, 3);
        String flags = NEW_TOKEN + (product == ServerKind.ETCD ? "" : " --initial-cluster-wait 0");
        List.of(1, 2).forEach(host -> site.start(host, site.member(host, "new" + host, 1, 2, 3) + flags));
        site.etcdctl(1, "put greeting hello");
        site.start(3, site.member(3, "v3", 1, 2, 3) + flags);
        site.assertKeptOut(3, OTHER_CLUSTER);
        if (product == ServerKind.MANDATE) {
            // It must not wait for a second such volume, with which it would have a majority.
            assertThat(site.awaitEnd(3)).contains("To serve these data").doesNotContain("empty");
        }
        site.stop(1);
        site.start(1, site.member(1, "new1", 1, 2, 3) + flags);
        site.assertServe(1, 2);
        assertThat(site.process(1).log()).doesNotContain("had another disk");
    }

    @Test
    @Tag("long")
    void aCopyOfAVolumeLeavesTheMemberItsPlaceAndCanBecomeAStoreOfItsOwn() {
        site.found(1, 2, 3);
        site.assertServe(3);
        site.process(3).suspend();
        site.run("cp -a v3 copy");
        site.process(3).resume();
        site.assertServe(1, 2, 3);
        site.start(4, site.member(4, "copy", 1, 2, 4));
        if (product == ServerKind.MANDATE) {
            site.awaitEnd(4);
            site.stop(3);
            site.start(4, site.member(4, "copy", 1, 2, 4));
            site.assertKeptOut(4, "disk-is-copy");
        } else {
            // By chance, etcd's copy either panics or goes on, so the operator has to end it.
            List.of(4, 3).forEach(host -> site.process(host).kill9());
        }
        site.start(3, site.member(3, "v3", 1, 2, 3));
        site.assertServe(1, 2, 3);

        site.process(4).kill9();
        site.stop(1, 2, 3);
        site.start(4, site.member(4, "copy", 4) + " --force-new-cluster");
        site.assertServe(4);
    }
}
