package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class JdbcStoreProviderTest {
    @Test
    void aStoreIsOpenedByTheUrlOfItsDatabase() throws Exception {
        String url = "jdbc:h2:mem:by-address;DB_CLOSE_DELAY=-1";
        try (LeaseStore store =
                Stores.open(url, Duration.ofSeconds(30), getClass().getClassLoader())) {
            assertThat(store.compareAndSet("e/k", 0, "v", 0)
                            .toCompletableFuture()
                            .get())
                    .isInstanceOf(CasResult.Written.class);
        }
    }

    @Test
    void anAddressThatNoDriverKnowsIsRefusedWithoutItsPassword() {
        assertThatThrownBy(() -> Stores.open("jdbc:sybase://host/db?user=a&password=secret"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("jdbc:sybase:", "jdbc:postgresql://", "class path")
                .hasMessageNotContaining("secret");
    }

    @Test
    void theEnvironmentMayHaveUserAndPassword() {
        assertThat(JdbcStoreProvider.login(Map.of("MANDATE_JDBC_USER", "app", "MANDATE_JDBC_PASSWORD", "secret")))
                .isEqualTo(Map.of("user", "app", "password", "secret"));
        assertThat(JdbcStoreProvider.login(Map.of())).isEmpty();
    }

    @Test
    void connectionsAreKeptUntilTheStoreIsClosedUnlessTheyBreak() throws Exception {
        DriverConnections connections =
                new DriverConnections(Login.at("jdbc:h2:mem:kept", new Properties(), Duration.ofSeconds(1)));
        Connection first = connections.take();
        connections.giveBack(first);
        assertThat(connections.take()).isSameAs(first);
        first.close();
        connections.giveBack(first);

        Connection second = connections.take();
        assertThat(second).isNotSameAs(first);
        Connection idle = connections.take();
        connections.giveBack(idle);
        connections.close();
        connections.giveBack(second);

        assertThat(idle.isClosed()).isTrue();
        assertThat(second.isClosed()).isTrue();
    }
}
