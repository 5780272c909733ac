package io.mandate.store.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
class MySqlConformanceTest extends JdbcConformance {
    MySqlConformanceTest() {
        super(Server.MYSQL);
    }
}
