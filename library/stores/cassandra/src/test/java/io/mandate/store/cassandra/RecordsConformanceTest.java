package io.mandate.store.cassandra;

import static io.mandate.testkit.Eventually.eventually;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.CasStoreConformance;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class RecordsConformanceTest extends CasStoreConformance {
    private static final CassandraOptions OPTIONS = CassandraOptions.of("app").withTimeout(Duration.ofSeconds(10));

    private static final List<CqlSession> SESSIONS =
            new CopyOnWriteArrayList<>(List.of(Cluster.shared().application()));

    @Override
    public String product() {
        return Cluster.product(SESSIONS.get(0));
    }

    @Override
    protected CasStore connect() {
        return new CassandraRecords(SessionSource.of(SESSIONS.get(0)), OPTIONS);
    }

    @Override
    protected boolean mustListExisting() {
        return true;
    }

    /** The server needs much of a processor, which it may have to share. */
    @Override
    protected Duration patience() {
        return Duration.ofSeconds(90);
    }

    @Override
    protected InetSocketAddress server() {
        return Cluster.shared().addresses().get(0);
    }

    /** The answers to the login may be lost too. */
    @Override
    protected CasStore connect(InetSocketAddress address) {
        CqlSession session = eventually("a session is open", () -> tryOpen(address), Optional::isPresent)
                .orElseThrow();
        SESSIONS.add(session);
        return new CassandraRecords(SessionSource.of(session), OPTIONS);
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        return new CassandraRecords(
                new OwnSession(List.of(address), Map.of(OwnSession.USER, "app", OwnSession.PASSWORD, "secret")),
                OPTIONS.withTimeout(timeout));
    }

    private static Optional<CqlSession> tryOpen(InetSocketAddress address) {
        try {
            return Optional.of(Cluster.session(List.of(address), "app", "secret"));
        } catch (DriverException lost) {
            return Optional.empty();
        }
    }

    @AfterAll
    static void closeSessions() {
        SESSIONS.forEach(CqlSession::close);
    }
}
