package io.mandate.store.kubernetes;

import static io.mandate.fixtures.http.ScriptedServer.always;
import static io.mandate.store.kubernetes.ApiAnswers.lease;
import static io.mandate.store.kubernetes.ApiAnswers.optionsFor;
import static io.mandate.store.kubernetes.ApiAnswers.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.store.support.Json;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of the answers of API servers and proxies. */
class LeaseObjectsTest {
    private static final String CONTENT = "mandate.io/content";
    private static final String CREATED = "2026-11-28T10:00:00Z";
    private static final String PRESENT = "b6dd/83";
    private static final String NOT_PERMITTED = "leases.coordination.k8s.io \"mandate-keys-1\" is forbidden: User"
            + " \"system:serviceaccount:apps:billing\" cannot get resource \"leases\" in API group"
            + " \"coordination.k8s.io\" in the namespace \"apps\"";

    @AutoClose
    private final ScriptedServer server = new ScriptedServer(always(500, ""));

    @AutoClose
    private final LeaseObjects store = new LeaseObjects(optionsFor(server).withTimeout(Duration.ofSeconds(30)));

    private CompletionStage<VersionedRecord> read() {
        return store.read("keys/1");
    }

    private CompletionStage<Optional<String>> write(String expectedVersion) {
        return store.compareAndSet("keys/1", expectedVersion, "content", "summary");
    }

    private static <A> A get(CompletionStage<A> answer) {
        return answer.toCompletableFuture().join();
    }

    /** A failure that leaves open what has happened. */
    private static AbstractThrowableAssert<?, ?> assertFails(CompletionStage<?> answer) {
        return assertThatThrownBy(() -> get(answer)).cause().isInstanceOf(StoreException.class);
    }

    @Test
    void aLeaseIsARecordAndAMissingOneIsAnEmptyRecord() {
        server.become(always(200, lease(CREATED, CONTENT, "content")));
        assertThat(get(read()).content()).isEqualTo("content");
        assertThat(get(read()).version()).isEqualTo(PRESENT);

        server.become(always(404, refusal("NotFound", "leases", "leases \"mandate-keys-1\" not found")));
        assertThat(get(read()).isAbsent()).isTrue();
    }

    /** Otherwise an election would begin anew, with small fencing tokens, for as long as a proxy has no route. */
    @ParameterizedTest
    @ValueSource(ints = {200, 404})
    void aPageOfAProxyIsNeitherARecordNorAMissingOne(int status) {
        server.become(always(status, "<html><h1>Sign in</h1></html>"));

        assertFails(read()).hasMessageContainingAll(store.guarantees().store(), "proxy", "<h1>Sign in", status + "");
        assertFails(write(PRESENT)).hasMessageContaining("proxy");
    }

    @Test
    void aLeaseOfSomebodyElseIsNotOverwritten() {
        server.become(always(200, lease(CREATED, "control-plane.alpha.kubernetes.io/leader", "{}")));

        assertFails(read()).hasMessageContainingAll("mandate-keys-1", "not Mandate's", "prefix");
    }

    /** Fencing tokens have the epoch in their upper bits, so they grow when an object is deleted and created again. */
    @Test
    void aRecordThatWasCreatedLaterIsOfALargerEpoch() {
        server.become(always(200, lease("2026-01-01T00:00:00Z", CONTENT, "content")));
        assertThat(get(read()).epoch()).isZero();
        server.become(always(200, lease("2026-01-01T00:04:16Z", CONTENT, "content")));
        assertThat(get(read()).epoch()).isEqualTo(1);
        server.become(always(200, lease("2094-01-01T00:00:00Z", CONTENT, "content")));
        assertThat(get(read()).epoch()).isGreaterThan(8_000_000).isLessThan(VersionedRecord.EPOCH_MAX);
        server.become(always(200, lease("2150-01-01T00:00:00Z", CONTENT, "content")));
        assertThat(get(read()).epoch()).isEqualTo(VersionedRecord.EPOCH_MAX);
        server.become(always(200, lease(CREATED, CONTENT, "content")));
        long earlier = get(read()).epoch();

        server.become(always(404, refusal("NotFound", "leases", "not found")));
        assertThat(get(read()).epoch()).isGreaterThan(earlier);
    }

    @ParameterizedTest
    @CsvSource({"409,AlreadyExists", "409,Conflict", "404,NotFound"})
    void aWriteIsRefusedIfTheLeaseIsNotAsExpected(int status, String reason) {
        server.become(always(status, refusal(reason, "leases", "the object has been modified")));

        assertThat(get(write(PRESENT))).isEmpty();
    }

    /** Some servers create the object that a PUT names, unless the PUT has a uid. */
    @Test
    void aDeletedLeaseIsNotBroughtBack() {
        server.become(always(200, lease(CREATED, CONTENT, "content")));
        assertThat(get(write(PRESENT))).contains(PRESENT);
        assertThat(Json.parse(server.requests().get(0).body()).text("metadata", "uid"))
                .isEqualTo("b6dd");

        server.become(always(201, lease(CREATED, CONTENT, "content")));
        assertFails(write(PRESENT)).hasMessageContaining("201");
    }

    @ParameterizedTest
    @CsvSource({
        "422,Invalid,metadata.annotations: Too long",
        "500,InternalError,etcdserver: request timed out",
        "503,ServiceUnavailable,apiserver is shutting down",
        "504,Timeout,Timeout: request did not complete within the allotted timeout"
    })
    void everyOtherAnswerLeavesTheOutcomeOpenAndTheRequestIsNotRepeated(int status, String reason, String message) {
        server.become(always(status, refusal(reason, "leases", message)));

        assertFails(write(PRESENT)).hasMessageContainingAll(status + "", message);
        assertFails(write("")).hasMessageContaining(message);
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void aMissingPermissionNamesTheRoleToCreate() {
        server.become(always(403, refusal("Forbidden", "leases", NOT_PERMITTED)));

        assertFails(read())
                .hasMessageContaining(NOT_PERMITTED)
                .hasMessageContaining("kubectl create role mandate --namespace=apps --verb=get,create,update,watch"
                        + " --resource=leases.coordination.k8s.io")
                .hasMessageContaining("kubectl create rolebinding mandate --namespace=apps --role=mandate"
                        + " --user=system:serviceaccount:apps:billing");
    }

    @Test
    void aQuotaIsNoMissingPermission() {
        server.become(always(403, refusal("Forbidden", "leases", "exceeded quota: leases, used: 5, limited: 5")));

        assertFails(write("")).hasMessageContaining("exceeded quota").hasMessageNotContaining("kubectl");
    }

    @Test
    void aClientWithoutATokenIsToldToGiveOneAndNobodyIsToldToPermitEverybody() {
        server.become(always(
                403, refusal("Forbidden", "leases", NOT_PERMITTED.replaceAll("system:[^\"]+", "system:anonymous"))));

        assertFails(read()).hasMessageContaining("token").hasMessageNotContaining("kubectl");
    }

    @Test
    void aMissingNamespaceIsNamed() {
        server.become(always(404, refusal("NotFound", "namespaces", "namespaces \"apps\" not found")));

        assertFails(write("")).hasMessageContaining("kubectl create namespace apps");
    }

    @ParameterizedTest
    @CsvSource({"429, Too many requests, limits requests", "503, <h1>No upstream</h1>, is overloaded or down"})
    void aBusyServerThatAnswersInPlainTextIsNoWrongAddress(int status, String body, String advice) {
        server.become((request, exchange) -> {
            exchange.getResponseHeaders().set("Retry-After", "600");
            ScriptedServer.reply(exchange, status, body);
        });

        assertFails(read()).hasMessageContainingAll(status + "", body, advice).hasMessageNotContaining("address");
    }
}
