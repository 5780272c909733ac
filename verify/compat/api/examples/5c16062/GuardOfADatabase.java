import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.verify.api.Example;
import java.sql.PreparedStatement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

public class GuardOfADatabase extends Example {
    private final Logger log = LoggerFactory.getLogger("example");

    @Override
    public void run() throws Exception {
        execute("CREATE TABLE invoice (number VARCHAR, month VARCHAR)");
        printed();
        printed();
        assertThat(column("SELECT number FROM invoice")).containsExactly("R-4711");
    }

    private void printed() throws Exception {
// As printed in docs/guides/guard-jdbc.md:
JdbcGuard guard = JdbcGuard.on(dataSource).resource("invoices").build();
guard.createTables();                                    // where you do not run migrations

try (Election election = Election.on(store).name("billing").candidate("host-7").join()) {
    election.whileLeading(term -> {
        String number = guard.write(term, "invoice-2026-11", connection -> {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO invoice (number, month) VALUES (?, ?)")) {
                insert.setString(1, "R-4711");
                insert.setString(2, "2026-11");
                insert.executeUpdate();
                return "R-4711";
            }
        });
        log.info("invoice {}", number);
    });
}
// End of the printed text.
    }
}
