package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.shared.integration.Snapshots;
import io.mandate.election.store.LeaseStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** Pools and drivers that lack the members which Mandate uses beyond their APIs. */
class OtherVersionsTest {
    private static final String URL = "jdbc:h2:mem:other-versions";

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(OtherVersionsTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static final class PoolWithOnlyItsApi extends HikariDataSource {
        @Override
        public HikariPoolMXBean getHikariPoolMXBean() {
            return proxy(HikariPoolMXBean.class, (self, method, arguments) -> 0);
        }
    }

    @Test
    void theStoreBorrowsFromThePoolAndWarnsOnce() {
        try (Warnings log = new Warnings(ConnectionsBesidePool.class.getName());
                HikariDataSource pool = new PoolWithOnlyItsApi()) {
            pool.setJdbcUrl(URL);
            try (LeaseStore store = JdbcStore.on(pool, JdbcOptions.DEFAULT)) {
                store.grant(60_000).toCompletableFuture().join();
            }

            assertThat(log.containing("getUnwrappedDataSource"))
                    .singleElement()
                    .asString()
                    .startsWith("store-shares-pool");
        }
    }

    @Test
    void theGuardIsCautiousAndWarnsOnceForEachQuestion() throws SQLException {
        try (Warnings log = new Warnings(DriverInternals.class.getName());
                Connection h2 = DriverManager.getConnection(URL)) {
            h2.setAutoCommit(false);
            h2.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            Connection ofAnyDriver = proxy(Connection.class, (self, method, arguments) -> switch (method.getName()) {
                case "isWrapperFor" -> true;
                case "unwrap" -> self;
                default -> method.invoke(h2, arguments);
            });

            assertThat(Snapshots.mayHaveBegun(ofAnyDriver)).isTrue();
            assertThat(DriverInternals.isInTransaction(ofAnyDriver)).isNull();
            assertThat(DriverInternals.simpleQuery(ofAnyDriver, "SELECT 1")).isNull();
            assertThat(log.containing("driver-not-understood")).hasSize(2);
        }
    }
}
