import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.testkit.ElectionExtension;
import io.mandate.testkit.PausableStore;
import io.mandate.verify.api.Example;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

public class TestOfWork extends Example {
    static final class Report {
        private volatile boolean written;

        void write(Term term) {
            written = true;
        }

        boolean isWritten() {
            return written;
        }
    }

    private final Report report = new Report();

// As printed in docs/guides/testing.md:
@ExtendWith(ElectionExtension.class)
class NightlyReportTest {
    @Test
    void theReportIsWrittenByTheLeader(PausableStore store) throws Exception {
        try (Election election = Election.on(store).name("report").ttl(Duration.ofMillis(500)).join()) {
            election.whileLeading(report::write);
        }
        assertThat(report.isWritten()).isTrue();
    }
}
// End of the printed text.

    @Override
    public void run() throws Exception {
        new NightlyReportTest().theReportIsWrittenByTheLeader(stores.connect());
    }
}
