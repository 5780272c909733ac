import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.testkit.MandateStore;
import io.mandate.testkit.PausableStore;
import io.mandate.verify.api.Example;
import java.time.Duration;
import org.junit.jupiter.api.Test;

public class TestOfAPausedLeader extends Example {
    static final class Invoices {
        private long largestToken;

        void write(Term term, String month) {
            if (term.token() < largestToken) {
                throw StaleTokenException.of("invoices", term, largestToken);
            }
            largestToken = term.token();
        }
    }

    private final Invoices invoices = new Invoices();

// As printed in docs/guides/testing.md:
@Test
void aPausedLeaderWritesNothing(MandateStore store) throws Exception {
    PausableStore first = store.connect();
    try (Election one = Election.on(first).name("billing").ttl(Duration.ofMillis(500)).join();
            Election two = Election.on(store.connect()).name("billing").ttl(Duration.ofMillis(500)).join()) {
        Leadership old = one.lead().get(10, SECONDS);
        first.pause();
        Leadership next = two.lead().get(10, SECONDS);

        invoices.write(next.term(), "2026-11");
        assertThrows(StaleTokenException.class, () -> invoices.write(old.term(), "2026-10"));

        next.close();
        first.resume();
        old.close();
    }
}
// End of the printed text.

    @Override
    public void run() throws Exception {
        aPausedLeaderWritesNothing(stores);
    }
}
