package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On PostgreSQL a client writes keys on its own lease without reading first, and the answers are the same. */
@Tag("integration")
class WitnessTest {
    private static final JdbcOptions OPTIONS =
            JdbcOptions.DEFAULT.table("witnessed").timeout(Duration.ofSeconds(30));
    private static final long TTL_MILLIS = 600_000;

    private final List<String> statements = new CopyOnWriteArrayList<>();

    @AutoClose
    private final LeaseStore store = JdbcStore.borrowing(Fake.source(this::recording), OPTIONS);

    @AutoClose
    private final LeaseStore other = JdbcStore.borrowing(Server.POSTGRESQL.pool(), OPTIONS);

    private Connection recording() throws Exception {
        Connection real = DriverManager.getConnection(Server.POSTGRESQL.url());
        return Fake.connection((self, method, arguments) -> {
            if (method.getName().equals("prepareStatement")
                    && arguments[0].toString().contains("witnessed")) {
                statements.add(arguments[0].toString().substring(0, "SELECT".length()));
            }
            return method.invoke(real, arguments);
        });
    }

    private long put(String key, long lease) throws Exception {
        return ((CasResult.Written) Answers.get(store.compareAndSet(key, 0, "v", lease)))
                .entry()
                .creation();
    }

    /** Returns a lease with which a key was put and deleted twice, so that its record counts as unshared. */
    private long leaseThatHasUsed(String key) throws Exception {
        long lease = Answers.get(store.grant(TTL_MILLIS)).leaseId();
        for (int i = 0; i < 2; i++) {
            assertThat(Answers.get(store.delete(key, put(key, lease)))).isTrue();
        }
        statements.clear();
        return lease;
    }

    @Test
    void aPutAndADeletionAreOneStatementEach() throws Exception {
        long lease = leaseThatHasUsed("quick/k");

        assertThat(Answers.get(store.delete("quick/k", put("quick/k", lease)))).isTrue();

        assertThat(statements).containsExactly("UPDATE", "UPDATE");
    }

    @Test
    void aKeyWithoutALeaseIsChangedByOneStatementUnlessAnotherClientHasChangedIt() throws Exception {
        long first = put("plain/k", 0);
        statements.clear();
        CasResult second = Answers.get(store.compareAndSet("plain/k", first, "second", 0));
        assertThat(statements).containsExactly("UPDATE");

        long known = ((CasResult.Written) second).entry().version();
        CasResult.Written foreign = (CasResult.Written) Answers.get(other.compareAndSet("plain/k", known, "other", 0));
        assertThat(Answers.get(store.compareAndSet("plain/k", known, "late", 0)))
                .isEqualTo(new CasResult.Refused(foreign.entry()));

        known = foreign.entry().version();
        foreign = (CasResult.Written) Answers.get(other.compareAndSet("plain/k", known, "again", 0));
        assertThat(Answers.get(store.compareAndSet("plain/k", foreign.entry().version(), "in time", 0)))
                .isInstanceOf(CasResult.Written.class);
    }

    @Test
    void noKeyIsPutOnALeaseThatAnotherClientHasRevoked() throws Exception {
        long lease = leaseThatHasUsed("revoked/k");
        other.revoke(lease).toCompletableFuture().join();

        assertThat(Answers.get(store.compareAndSet("revoked/k", 0, "v", lease)))
                .isInstanceOf(CasResult.NoSuchLease.class);
    }

    @Test
    void aKeyThatHasGoneWithItsLeaseIsNotDeleted() throws Exception {
        long lease = leaseThatHasUsed("gone/k");
        long creation = put("gone/k", lease);
        other.revoke(lease).toCompletableFuture().join();

        assertThat(Answers.get(store.delete("gone/k", creation))).isFalse();
    }

    @Test
    void whatAnotherClientHasChangedDecides() throws Exception {
        long lease = leaseThatHasUsed("changed/k");
        assertThat(Answers.get(other.delete("changed/k", put("changed/k", lease))))
                .isTrue();
        long again = put("changed/k", lease);
        assertThat(Answers.get(store.delete("changed/k", again))).isTrue();
        Answers.get(other.compareAndSet("changed/k", 0, "other", 0));

        assertThat(Answers.get(store.compareAndSet("changed/k", 0, "v", lease))).isInstanceOf(CasResult.Refused.class);
    }
}
