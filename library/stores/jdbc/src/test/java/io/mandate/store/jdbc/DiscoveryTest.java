package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.mandate.election.store.StoreException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class DiscoveryTest {
    private static final Logger LOG = (Logger) LoggerFactory.getLogger(Discovery.class);

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @BeforeEach
    void record() {
        logged.start();
        LOG.addAppender(logged);
        LOG.setLevel(ch.qos.logback.classic.Level.WARN);
    }

    @AfterEach
    void stopRecording() {
        LOG.detachAppender(logged);
        LOG.setLevel(null);
    }

    private static RecordSql discover(String product, Replication replication) throws SQLException {
        DatabaseMetaData metaData = Fake.of(DatabaseMetaData.class, (self, method, arguments) -> product);
        Connection connection = Fake.connection((self, method, arguments) -> metaData);
        return new Discovery(JdbcOptions.DEFAULT.replication(replication), null)
                .of(connection)
                .sql();
    }

    @Test
    void aDatabaseThatMayLoseCommitsUnnoticedNeedsADeclaration() throws SQLException {
        discover("Oracle", Replication.UNDECLARED);

        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .startsWith("replication-undeclared table=mandate database=\"Oracle\" remedy=\"")
                .contains("Replication.SYNCHRONOUS");
    }

    @Test
    void aDeclarationAndADatabaseWithoutReplicasSilenceTheWarning() throws SQLException {
        discover("Oracle", Replication.SYNCHRONOUS);
        discover("H2", Replication.UNDECLARED);

        assertThat(logged.list).isEmpty();
    }

    @Test
    void aDatabaseThatMayLoseCommitsUnnoticedIsRefused() {
        assertThatThrownBy(() -> discover("Oracle", Replication.ASYNCHRONOUS))
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll("Oracle", "fencing token", "synchronously");
    }
}
