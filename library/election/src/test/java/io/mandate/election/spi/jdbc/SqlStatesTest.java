package io.mandate.election.spi.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlStatesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            no connection,          08001, 0,     true,  true
            a server that stops,    57P01, 0,     true,  true
            a server that starts,   57P03, 0,     true,  true
            a full server,          53300, 0,     true,  true
            a broken session of H2, 90067, 90067, true,  true
            a killed session,       70100, 1927,  true,  true
            a failover of Azure,    S0001, 40613, true,  true
            a conflict,             40001, 0,     false, true
            a lock timeout,         55P03, 0,     false, true
            a read-only server,     HY000, 1290,  false, true
            a cancelled statement,  70100, 1317,  false, false
            another vendor's code,  42000, 1927,  false, false
            a wrong password,       28P01, 0,     false, false
            no state,               ,      0,     false, false
            """)
    void jobsWaitForMoreThanADatabaseThatIsAway(String what, String state, int code, boolean away, boolean awaited) {
        Exception wrapped = new IllegalStateException(new SQLException(what, state, code));

        assertThat(SqlStates.isOutage(wrapped)).isEqualTo(away);
        assertThat(SqlFailures.mayPass(wrapped)).isEqualTo(awaited);
    }

    @Test
    void aDriverThatAsksForANewConnectionNeedsNoState() {
        assertThat(SqlStates.isOutage(new SQLRecoverableException())).isTrue();
    }

    @Test
    void theTimeoutOfAPoolIsAnOutageOnlyByItsCause() {
        assertThat(SqlStates.isOutage(new SQLTransientConnectionException(new SQLException("refused", "08001"))))
                .isTrue();
        assertThat(SqlStates.isOutage(new SQLTransientConnectionException(new SQLException("password", "28P01"))))
                .isFalse();
    }

    @Test
    void causesMayFormARing() {
        Exception first = new SQLException();
        first.initCause(new SQLException(first));

        assertThat(SqlStates.isOutage(first)).isFalse();
    }
}
