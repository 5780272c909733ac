package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.store.LeaseStore;
import java.sql.SQLException;

/** A table in which each write shows the channels that its session listens to. PostgreSQL tells only that session. */
final class ListeningSessions {
    private ListeningSessions() {}

    static void createTable(String url) throws SQLException {
        Server.execute(
                url,
                Dialect.POSTGRESQL.tableDefinition("mandate"),
                "CREATE FUNCTION channels() RETURNS trigger LANGUAGE plpgsql"
                        + " AS 'BEGIN NEW.summary = (SELECT pg_listening_channels()); RETURN NEW; END'",
                "CREATE TRIGGER channels BEFORE INSERT OR UPDATE ON mandate FOR EACH ROW EXECUTE FUNCTION channels()");
    }

    static void awaitOneOf(LeaseStore store, String url) throws Exception {
        long lease = Answers.get(store.grant(600_000)).leaseId();
        eventually("it listens", () -> {
            Answers.get(store.renew(lease));
            return !Server.text(url, "SELECT name FROM mandate WHERE summary = 'mandate'")
                    .isEmpty();
        });
    }
}
