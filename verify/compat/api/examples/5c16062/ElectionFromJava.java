import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.verify.api.Example;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

public class ElectionFromJava extends Example {
    record Invoice(String id) {}

    @Override
    public void run() throws Exception {
        execute("CREATE TABLE invoice (number VARCHAR, month VARCHAR)");
        JdbcGuard guard = JdbcGuard.on(dataSource).resource("invoices").build();
        guard.createTables();
// As printed in docs/guides/elections.md:
try (EtcdStore store = EtcdStore.connect("http://10.0.0.1:2379,http://10.0.0.2:2379,http://10.0.0.3:2379");
        Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(2)).candidate("host-7").join()) {
    election.whileLeading(term -> {                       // waits; runs on a thread of its own
        for (Invoice invoice : due()) {
            term.requireValid(Duration.ofMillis(50));     // throws when less than that is left
            guard.write(term, invoice.id(), connection -> issue(invoice, connection));
        }
    });                                                   // released: the next one leads at once
}
// End of the printed text.
        assertThat(column("SELECT number FROM invoice")).containsExactlyInAnyOrder("R-1", "R-2");
    }

    private List<Invoice> due() {
        return List.of(new Invoice("R-1"), new Invoice("R-2"), new Invoice("R-1"));
    }

    private String issue(Invoice invoice, Connection connection) throws SQLException {
        connection.createStatement().execute("INSERT INTO invoice (number) VALUES ('" + invoice.id() + "')");
        return invoice.id();
    }
}
