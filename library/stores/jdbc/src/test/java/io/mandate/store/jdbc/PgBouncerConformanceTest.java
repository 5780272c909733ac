package io.mandate.store.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
class PgBouncerConformanceTest extends JdbcConformance {
    PgBouncerConformanceTest() {
        super(Server.PGBOUNCER);
    }
}
