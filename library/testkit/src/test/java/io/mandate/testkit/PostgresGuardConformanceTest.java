package io.mandate.testkit;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("integration")
class PostgresGuardConformanceTest extends JdbcGuardConformance {
    private static Optional<EmbeddedPostgres> server = Optional.empty();

    @BeforeAll
    static void start() {
        try {
            server = Optional.of(
                    EmbeddedPostgres.builder().setServerConfig("fsync", "off").start());
        } catch (IOException | IllegalStateException failure) {
            System.err.println("*** SKIPPED, PROVES NOTHING FOR POSTGRESQL: " + failure + " ***");
        }
    }

    @AfterAll
    static void stop() throws IOException {
        if (server.isPresent()) {
            server.get().close();
        }
    }

    @Override
    DataSource database() {
        Assumptions.assumeTrue(server.isPresent());
        return server.orElseThrow().getPostgresDatabase();
    }

    @Override
    DataSource databaseAt(int port) {
        PGSimpleDataSource database = (PGSimpleDataSource) database();
        database.setPortNumbers(new int[] {port});
        return database;
    }

    @Override
    int port() {
        return server.orElseThrow().getPort();
    }
}
