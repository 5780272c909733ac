package io.mandate.testkit;

import java.sql.SQLException;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

class H2GuardConformanceTest extends JdbcGuardConformance {
    private static Server server;

    @BeforeAll
    static void start() throws SQLException {
        // Otherwise it listens on every address.
        System.setProperty("h2.bindAddress", "127.0.0.1");
        server = Server.createTcpServer("-tcpPort", "0").start();
    }

    @AfterAll
    static void stop() {
        server.stop();
    }

    private static DataSource at(String url) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL(url);
        return database;
    }

    @Override
    DataSource database() {
        return at("jdbc:h2:mem:guard-conformance;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000");
    }

    @Override
    DataSource databaseAt(int port) {
        return at("jdbc:h2:tcp://127.0.0.1:" + port + "/mem:guard-conformance");
    }

    @Override
    int port() {
        return server.getPort();
    }

    /** H2 lets a successor wait. */
    @Override
    protected boolean overtakesFrozenWriter() {
        return false;
    }
}
