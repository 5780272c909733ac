package io.mandate.store.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.CasStoreConformance;
import io.mandate.testkit.StoreConformance;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Both suites on one database, behind a pool. */
@Tag("integration")
abstract class JdbcConformance {
    private static final Pattern ADDRESS = Pattern.compile("//([^:/]+):(\\d+)");

    /** Busy machines are slow. */
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(10));

    private final Server server;

    JdbcConformance(Server server) {
        this.server = server;
    }

    @Nested
    class Records extends CasStoreConformance {
        private final List<HikariDataSource> unreliable = new ArrayList<>();

        @Override
        public String product() throws SQLException {
            return Server.product(server.pool());
        }

        @Override
        protected CasStore connect() {
            return JdbcStore.records(server.pool(), OPTIONS);
        }

        @Override
        protected boolean mustListExisting() {
            return true;
        }

        @Override
        protected @Nullable InetSocketAddress server() {
            Matcher address = ADDRESS.matcher(server.url());
            return address.find() ? new InetSocketAddress(address.group(1), Integer.parseInt(address.group(2))) : null;
        }

        @Override
        protected CasStore connect(InetSocketAddress address) {
            return JdbcStore.records(poolAt(address), OPTIONS);
        }

        /** Does not borrow: HikariCP logs in on one thread, which a silence during a login stops for good. */
        @Override
        protected CasStore connect(InetSocketAddress address, Duration timeout) {
            return new JdbcRecords(ConnectionsBesidePool.ifPossible(poolAt(address)), null, OPTIONS.timeout(timeout));
        }

        private HikariDataSource poolAt(InetSocketAddress address) {
            String there = "//" + address.getHostString() + ":" + address.getPort();
            HikariDataSource pool = Server.pool(ADDRESS.matcher(server.url()).replaceFirst(there));
            unreliable.add(pool);
            return pool;
        }

        @AfterEach
        void closePools() {
            unreliable.forEach(HikariDataSource::close);
        }
    }

    @Nested
    class Leases extends StoreConformance {
        @Override
        public String product() throws SQLException {
            return Server.product(server.pool());
        }

        @Override
        protected LeaseStore connect() {
            return JdbcStore.on(server.pool(), OPTIONS);
        }
    }
}
