package io.mandate.formats;

import static io.mandate.formats.library.RecordsFixture.await;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.library.RecordsFixture;
import io.mandate.formats.library.Terms;
import io.mandate.formats.stores.Database;
import io.mandate.formats.stores.RecordServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The present adapters read the records that a release has left in each store without leases. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RecordsTest {
    static Stream<Arguments> fixtures() {
        return Stream.of(RecordServer.Kind.values())
                .filter(kind -> kind != RecordServer.Kind.MONGODB)
                .flatMap(kind -> kind.since().andLater().map(release -> Arguments.of(release, kind)));
    }

    @Tag("servers")
    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void theSameHoldsOnMongoDb(Release release, @TempDir Path scratch) throws Exception {
        keysLeasesAndCountersAreKept(release, RecordServer.Kind.MONGODB, scratch);
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void keysLeasesAndCountersAreKept(Release release, RecordServer.Kind kind, @TempDir Path scratch) throws Exception {
        Path fixtures = release.fixture("records");
        try (RecordServer server = kind.start(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            server.content().load(kind.in(fixtures));
            LeaseStore store = server.store();
            assertThat(RecordsFixture.describe(store))
                    .isEqualTo(Files.readAllLines(RecordsFixture.expected(kind, fixtures)));

            Entry changed = await(store.read("settings/changed")).orElseThrow();
            Entry leased = await(store.read("settings/leased")).orElseThrow();
            Entry next = RecordsFixture.put(store, changed.key(), changed.version(), "third", 0);
            assertThat(next.value()).isEqualTo("third");
            assertThat(next.creation()).isEqualTo(changed.creation());
            assertThat(next.version()).as("above the two deleted keys").isGreaterThan(leased.version() + 2);

            assertTakesOver(store, runtime, "reports");
            // The end of a lease is the same on all stores, and takes its TTL.
            if (kind == RecordServer.Kind.H2) {
                assertTakesOver(store, runtime, "crashed");
            }
            Election billing = candidate(store, runtime, "billing");
            billing.lead();
            // Election.candidates() would wait for a renewal of the released leader, which never comes.
            assertThat(eventually("it has a key", () -> await(store.list("billing/", 3)), keys -> keys.size() > 1))
                    .extracting(Entry::value)
                    .containsExactly("released", "present");
        }
    }

    /**
     * The lease has an hour left. A closed connection counts only on the server that the record names by two of its
     * times, so the test puts in those of its own server.
     */
    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void aLeaseThatIsBoundToAClosedConnectionEndsEarly(Release release) throws Exception {
        Database database = Database.postgresql();
        String incarnation =
                database.query("SELECT concat((extract(epoch FROM pg_postmaster_start_time()) * 1000)::bigint, '/',"
                        + " (extract(epoch FROM pg_stat_get_bgwriter_stat_reset_time()) * 1000)::bigint)");
        database.execute(Files.readString(release.fixture("records/" + RecordsFixture.BOUND))
                .replaceAll("@\\d{13}/\\d{13}", "@" + incarnation));

        try (RecordServer server = RecordServer.of(database);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            assertTakesOver(server.store(), runtime, "billing");
        }
    }

    private static void assertTakesOver(LeaseStore store, ElectionRuntime runtime, String name) {
        Election election = candidate(store, runtime, name);
        long last = election.history().join().get(0).token();
        assertThat(Terms.lead(election).token()).isGreaterThan(last);
    }

    private static Election candidate(LeaseStore store, ElectionRuntime runtime, String election) {
        Duration ttl = election.equals("crashed") ? Duration.ofSeconds(2) : RecordsFixture.LONG_TTL;
        return Election.on(store)
                .runtime(runtime)
                .name(election)
                .candidate("present")
                .ttl(ttl)
                .join();
    }
}
