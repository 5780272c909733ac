import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.verify.api.Example;
import java.time.Duration;

public class Readme extends Example {
    @Override
    public void run() throws Exception {
        JdbcGuard guard = JdbcGuard.on(dataSource).resource("invoices").build();
        guard.createTables();
// As printed in README.md:
try (EtcdStore store = EtcdStore.connect("http://10.0.0.1:2379,http://10.0.0.2:2379");
        Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(2)).join()) {
    election.whileLeading(term -> {                          // own thread; interrupted at the deadline
        term.requireValid(Duration.ofMillis(50));            // monotonic; throws a typed cause
        guard.write(term, "invoice-2026-11", connection -> …);   // fenced and once only, in one transaction
    });                                                      // released when this returned
}
// End of the printed text.
        assertThat(column("SELECT operation_id FROM mandate_operation")).containsExactly("invoice-2026-11");
    }
}
