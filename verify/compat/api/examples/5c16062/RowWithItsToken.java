import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcRow;
import io.mandate.verify.api.Example;
import java.sql.Connection;
import java.util.Map;

public class RowWithItsToken extends Example {
    @Override
    public void run() throws Exception {
        execute("CREATE TABLE job (id INT, state VARCHAR, fence BIGINT DEFAULT 0, version BIGINT DEFAULT 0)");
        execute("INSERT INTO job (id) VALUES (7)");
        Term term = lead("jobs");
        try (Connection connection = dataSource.getConnection()) {
// As printed in docs/guides/guard-jdbc.md:
JdbcRow job = JdbcRow.of("job").token("fence").version("version").key("id", 7);
boolean found = job.update(connection, term, Map.of("state", "done"));
// UPDATE job SET state = ?, fence = ?, version = version + 1 WHERE id = ? AND fence <= ?
// End of the printed text.
            assertThat(found).isTrue();
        }
        assertThat(column("SELECT state || ' ' || fence FROM job")).containsExactly("done " + term.token());
    }
}
