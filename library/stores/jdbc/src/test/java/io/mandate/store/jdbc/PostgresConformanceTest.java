package io.mandate.store.jdbc;

class PostgresConformanceTest extends JdbcConformance {
    PostgresConformanceTest() {
        super(Server.POSTGRESQL);
    }
}
