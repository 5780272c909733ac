package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A database on which each write of a lease or a key takes longer than the default timeout. */
@Tag("servers")
class SlowDatabaseTest {
    private static final long TTL_MILLIS = 60_000;

    private static String slowUrl(String schema) throws Exception {
        String url = Server.POSTGRESQL.url() + "&currentSchema=" + schema;
        Server.execute(
                url,
                "CREATE SCHEMA " + schema,
                Dialect.POSTGRESQL.tableDefinition("mandate"),
                "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql"
                        + " AS 'BEGIN PERFORM pg_sleep(1.1); RETURN NEW; END'",
                "CREATE TRIGGER slow BEFORE INSERT OR UPDATE ON mandate FOR EACH ROW WHEN (NEW.name NOT LIKE 'probe/%')"
                        + " EXECUTE FUNCTION slow()");
        return url;
    }

    @Test
    void atTheDefaultsARequestMayTakeAThirdOfTheTtl() throws Exception {
        try (LeaseStore store = Stores.open(slowUrl("slow_default"))) {
            long lease = Answers.get(store.grant(TTL_MILLIS)).leaseId();

            assertThat(Answers.get(store.compareAndSet("e/k", 0, "v", lease))).isInstanceOf(CasResult.Written.class);
            assertThat(Answers.get(store.renew(lease))).contains(TTL_MILLIS);
        }
    }

    @Test
    void aChosenTimeoutHoldsAlsoIfItEqualsTheDefault() throws Exception {
        JdbcOptions chosen = JdbcOptions.DEFAULT.withTimeout(Duration.ofSeconds(1));
        try (LeaseStore store = JdbcStore.open(slowUrl("slow_chosen"), chosen)) {
            assertThat(Answers.failureOf(store.grant(TTL_MILLIS))).contains(" 1000 ms");
        }
    }
}
