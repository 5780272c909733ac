package io.mandate.store.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("servers")
class H2ConformanceTest extends JdbcConformance {
    H2ConformanceTest() {
        super(Server.H2);
    }
}
