package io.mandate.store.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.CasStoreConformance;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The suite behind pools whose connections are read-only, serializable, and do not commit by themselves. */
@Tag("long")
class StrictPoolTest {
    abstract static class Strict extends CasStoreConformance {
        private final HikariDataSource pool;

        Strict(Server server) {
            pool = Server.pool(server.url());
            pool.setAutoCommit(false);
            pool.setReadOnly(true);
            pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        }

        @Override
        public String product() throws SQLException {
            return Server.product(pool);
        }

        @Override
        protected CasStore connect() {
            return JdbcStore.records(pool, JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(10)));
        }

        @AfterEach
        void closePool() {
            pool.close();
        }
    }

    @Nested
    class OnPostgresql extends Strict {
        OnPostgresql() {
            super(Server.POSTGRESQL);
        }
    }

    @Nested
    class OnMariaDb extends Strict {
        OnMariaDb() {
            super(Server.MARIADB);
        }
    }

    @Nested
    class OnH2 extends Strict {
        OnH2() {
            super(Server.H2);
        }
    }
}
