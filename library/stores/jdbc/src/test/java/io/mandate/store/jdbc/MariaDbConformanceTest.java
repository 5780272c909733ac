package io.mandate.store.jdbc;

class MariaDbConformanceTest extends JdbcConformance {
    MariaDbConformanceTest() {
        super(Server.MARIADB);
    }
}
