package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.Answers.failureOf;
import static io.mandate.store.jdbc.Answers.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The store on H2's modes, and on the {@link StandIn}s that H2 runs. */
class DialectStoreTest {
    static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(25));

    /** Each statement of the store, accepted and refused. */
    static void assertCompareAndSet(JdbcRecords records) throws Exception {
        String absent = get(records.read("test/1")).version();
        String first = get(records.compareAndSet("test/1", absent, "one", "")).orElseThrow();
        assertThat(get(records.compareAndSet("test/1", absent, "other", ""))).isEmpty();
        String longest = "x".repeat(JdbcRecords.RECORD_BYTES_MAX);
        assertThat(get(records.compareAndSet("test/1", first, longest, "summary")))
                .isPresent();
        assertThat(get(records.compareAndSet("test/1", first, "late", ""))).isEmpty();
        assertThat(get(records.read("test/1")).content()).isEqualTo(longest);
    }

    @ParameterizedTest
    @EnumSource(names = {"ORACLE", "SQL_SERVER"})
    void aWriteCountsAsRefusedOnlyIfItWas(StandIn kind) throws Exception {
        try (JdbcRecords records = JdbcStore.records(new Disguise(kind).source(), OPTIONS)) {
            assertCompareAndSet(records);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Oracle", "MSSQLServer", "DB2", "MySQL", "PostgreSQL"})
    void eachModeOfH2KeepsRecords(String mode) throws Exception {
        try (JdbcRecords records = JdbcStore.records(Server.at(StandIn.h2(mode)), OPTIONS)) {
            assertCompareAndSet(records);
        }
    }

    /** A full log, a full disk, a lock timeout, a database that is offline; no such column, no permission. */
    @ParameterizedTest
    @CsvSource({"9002, false", "1105, false", "1222, false", "942, false", "207, true", "229, true"})
    void onlyErrorsOfSqlServerAboutTheTableBlameIt(int code, boolean ofTable) throws Exception {
        Disguise server = new Disguise(StandIn.SQL_SERVER);
        try (JdbcRecords records = JdbcStore.records(server.source(), OPTIONS)) {
            String version = Answers.write(records, "test/1", "one");
            server.failOnceBefore("UPDATE", StandIn.sqlServer(code, 2));

            String message = failureOf(records.compareAndSet("test/1", version, "two", ""));

            assertThat(message).contains("error " + code);
            assertThat(message.contains("CREATE TABLE")).as(message).isEqualTo(ofTable);
        }
    }

    @Test
    void conflictsAreRepeatedThoughTheirStateDoesNotSaySo() throws Exception {
        Disguise sqlServer = new Disguise(StandIn.SQL_SERVER);
        Disguise oracle = new Disguise(StandIn.ORACLE);
        // As with xopenStates=true.
        sqlServer.failOnceBefore("INSERT", StandIn.sqlServer(1205, "42000"));
        oracle.failOnceBefore("INSERT", StandIn.oracle(8177, "72000"));

        for (Disguise server : new Disguise[] {sqlServer, oracle}) {
            try (JdbcRecords records = JdbcStore.records(server.source(), OPTIONS)) {
                assertCompareAndSet(records);
            }
        }
    }
}
