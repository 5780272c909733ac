import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.guard.file.FileEffect;
import io.mandate.election.guard.file.FileVersion;
import io.mandate.election.guard.file.VersionedFile;
import io.mandate.verify.api.Example;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

public class GuardOfAFile extends Example {
    private final Logger log = LoggerFactory.getLogger("example");

    @Override
    public void run() throws Exception {
        printed();
        printed();
        assertThat(directory.resolve("ledger.csv")).hasContent("number,month\nR-4711,2026-11\n");
    }

    private void printed() throws Exception {
// As printed in docs/guides/guard-file.md:
VersionedFile ledger = VersionedFile.at(Path.of("/srv/billing/ledger.csv"));     // the directory must exist

try (Election election = Election.on(store).name("billing").candidate("process-7").join()) {
    election.whileLeading(term -> {
        String number = ledger.once(term, "invoice-2026-11", present -> {
            String text = present.map(FileVersion::text).orElse("number,month\n");
            return FileEffect.of(text + "R-4711,2026-11\n", "R-4711");
        });
        log.info("invoice {}", number);
    });
}
// End of the printed text.
    }
}
