package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.conformance.ShedLockConformance;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("long")
@ParameterizedClass
@MethodSource("servers")
class ShedLockTest extends ShedLockConformance {
    private final Server server;

    ShedLockTest(Server server) {
        this.server = server;
    }

    @Override
    protected LeaseStore connect() {
        return JdbcStore.on(server.pool(), JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(10)));
    }

    static List<Server> servers() {
        return List.of(Server.H2, Server.POSTGRESQL, Server.MARIADB, Server.MYSQL);
    }
}
