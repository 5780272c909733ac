package io.mandate.store.mongodb;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.spi.dns.DnsClient;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.internal.LossyProxy;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Its tests change what the servers do, so they run one after the other. */
@Tag("servers")
@Timeout(300)
@Execution(ExecutionMode.SAME_THREAD)
class MongoStoreTest {
    private static final String RECORD = "keys/1";

    private final String name = Shared.freshName();
    private final MongoOptions options =
            MongoOptions.of("app").withCollection(name).withTimeout(Shared.TIMEOUT);

    @Test
    void withoutAMajorityNothingIsConfirmedOrReadWhateverTheClientSays() throws Exception {
        int primary = Shared.SET.primary();
        List<Integer> secondaries = List.of((primary + 1) % 3, (primary + 2) % 3);
        try (MongoClient careless = Shared.client(name, "&w=1&readPreference=nearest&readConcernLevel=local");
                CasStore patient = new MongoRecords(() -> careless, options);
                CasStore records = new MongoRecords(() -> careless, options.withTimeout(Duration.ofSeconds(1)))) {
            String version =
                    Shared.get(patient.compareAndSet(RECORD, "", "first", "")).orElseThrow();
            eventually("an answer", () -> Shared.get(records.read(RECORD).handle((found, failure) -> failure == null)));
            try {
                secondaries.forEach(member -> stopReplication(member, "alwaysOn"));
                // A batch that a secondary was waiting for may still pass.
                eventually(
                        "a write is not confirmed",
                        () -> Shared.get(records.compareAndSet("keys/" + System.nanoTime(), "", "other", "")
                                .handle((found, failure) -> failure != null)));

                assertFails(records.compareAndSet(RECORD, version, "second", ""), "did not confirm");
                assertFails(records.read(RECORD), "no answer within 1000 ms");
                assertFails(records.readAll(List.of(RECORD, "keys/2")), "no answer within 1000 ms");
            } finally {
                secondaries.forEach(member -> stopReplication(member, "off"));
            }
        }
    }

    private static void stopReplication(int member, String mode) {
        Shared.SET.run(member, new Document("configureFailPoint", "stopReplProducer").append("mode", mode));
    }

    private static void assertFails(CompletionStage<?> request, String message) {
        assertThatThrownBy(() -> Shared.get(request))
                .cause()
                .isInstanceOf(StoreException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteThatTheApplicationsClientRepeatsIsNoRefusal(boolean exists) throws Exception {
        try (LossyProxy proxy = Shared.losingAnswerTo("updates");
                MongoClient repeating = Shared.client(proxy, "&retryWrites=true");
                CasStore direct = new MongoRecords(() -> Shared.CLIENT, options)) {
            String version = exists
                    ? Shared.get(direct.compareAndSet(RECORD, "", "first", "")).orElseThrow()
                    : "";
            try (CasStore records = new MongoRecords(() -> repeating, options)) {
                Optional<String> written = Shared.get(records.compareAndSet(RECORD, version, "second", ""));

                assertThat(proxy.hasLostAnAnswer()).isTrue();
                assertThat(written).contains(Shared.get(direct.read(RECORD)).version());
            }
        }
    }

    @Test
    void aWatchOutlivesTheEndOfItsStream() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        try (CasStore records = new MongoRecords(() -> Shared.CLIENT, options)) {
            Shared.get(records.compareAndSet(RECORD, "", "first", ""));
            records.watch(RECORD, calls::incrementAndGet);
            eventually("the watch begins", () -> calls.get() == 1);
            Shared.CLIENT.getDatabase("app").getCollection(name).drop();
            eventually("it begins again", () -> calls.get() == 2);

            Shared.get(records.compareAndSet(RECORD, "", "second", ""));

            eventually("it reports the change", () -> calls.get() == 3);
        }
    }

    @Test
    void aForeignDocumentIsNamed() {
        Shared.CLIENT.getDatabase("app").getCollection(name).insertOne(new Document("_id", RECORD));
        try (CasStore records = new MongoRecords(() -> Shared.CLIENT, options)) {
            assertFails(records.read(RECORD), "was not written by Mandate");
        }
    }

    /** A server checks a login that it is given, also if it demands none. */
    @Test
    void aPasswordThatWasRotatedIsReadFromItsFileAndTheLeaseGoesOn(@TempDir Path directory) throws Exception {
        MongoDatabase database = Shared.CLIENT.getDatabase("app");
        database.runCommand(new Document("createUser", name)
                .append("pwd", "first secret")
                .append("roles", List.of("readWrite"))
                .append("writeConcern", new Document("w", 3)));
        Path file = Files.writeString(directory.resolve("password"), "first secret\n");
        MongoStoreProvider provider =
                new MongoStoreProvider(Map.of(Address.USER, name, Address.PASSWORD + "_FILE", file.toString()));
        try (LeaseStore store = provider.open(Shared.SET.address("app") + "&appName=" + name, Shared.TIMEOUT)) {
            long lease = Shared.get(store.grant(600_000)).leaseId();
            database.runCommand(new Document("updateUser", name).append("pwd", "second secret"));
            Shared.fail(name, "update", 1, "{closeConnection: true}");
            Throwable refused = eventually(
                    "the old password is refused",
                    () -> catchThrowable(() -> Shared.get(store.renew(lease))),
                    failure -> String.valueOf(failure).contains("the login was refused"));
            assertThat(Stream.iterate(refused, Objects::nonNull, Throwable::getCause)
                            .toList()
                            .toString())
                    .doesNotContain("secret");

            Files.writeString(file, "second secret\n");

            eventually(
                    "the lease is renewed",
                    () -> Shared.get(
                            store.renew(lease).handle((renewed, failure) -> failure == null && renewed.isPresent())));
        }
    }

    @Test
    void anSrvAddressLeadsToTheMembersThatItsRecordsName() throws Exception {
        DnsClient dns = (host, type) -> type.equals("TXT")
                ? List.of("replicaSet=rs")
                : List.of("0 0 " + Shared.SET.port(0) + " member.mongo.test.");
        Address address =
                Address.parse("mongodb+srv://cluster.mongo.test/app?tls=false", Shared.TIMEOUT, Map.of(), dns);
        MongoClientSettings settings = MongoClientSettings.builder(address.settings())
                .dnsClient(dns)
                .inetAddressResolver(host -> List.of(InetAddress.getLoopbackAddress()))
                .build();

        try (CasStore records = new MongoRecords(new OwnClient(() -> settings), options)) {
            assertThat(Shared.get(records.compareAndSet(RECORD, "", "first", "")))
                    .isPresent();
        }
    }
}
