package io.mandate.store.jdbc;

class H2ConformanceTest extends JdbcConformance {
    H2ConformanceTest() {
        super(Server.H2);
    }
}
