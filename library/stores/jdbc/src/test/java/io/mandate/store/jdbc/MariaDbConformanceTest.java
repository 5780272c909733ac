package io.mandate.store.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("servers")
class MariaDbConformanceTest extends JdbcConformance {
    MariaDbConformanceTest() {
        super(Server.MARIADB);
    }
}
