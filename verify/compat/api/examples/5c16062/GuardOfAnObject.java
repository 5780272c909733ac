import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mandate.election.Election;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.http.RequestSigner;
import io.mandate.election.guard.http.StoredObject;
import io.mandate.verify.api.Example;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;

public class GuardOfAnObject extends Example {
    private final RequestSigner sigV4 = (request, body) -> request.setHeader("Authorization", "signed");
    private final Content emptyManifest = Content.utf8("segments:");
    private int uploads;

    @Override
    public void run() throws Exception {
        // The printed work goes on until it fails.
        assertThat(assertThrows(ExecutionException.class, this::printed)).hasRootCauseMessage("no more segments");
        URI manifest = URI.create(objects + "/manifest.json");
        StoredObject stored = ObjectGuard.on(client).build().read(manifest).orElseThrow();
        assertThat(stored.content().utf8()).isEqualTo("segments: 1 2");
    }

    private void printed() throws Exception {
// As printed in docs/guides/guard-object.md:
HttpClient client = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
ObjectGuard guard = ObjectGuard.on(client)
        .signer((request, body) -> sigV4.sign(request, body))   // yours, or that of an SDK
        .build();
URI manifest = URI.create("https://ledger.s3.eu-central-1.amazonaws.com/manifest.json");

guard.verifyPreconditions(URI.create("https://ledger.s3.eu-central-1.amazonaws.com/mandate-probe"));

try (Election election = Election.on(store).name("ledger").candidate("host-7").join()) {
    election.whileLeading(term -> {
        guard.update(term, manifest, current -> current.map(StoredObject::content).orElse(emptyManifest));
        while (!term.resignRequested().isDone()) {
            List<String> segments = uploadNewSegments();
            guard.update(term, manifest, current -> withSegments(current.orElseThrow().content(), segments));
        }
    });
}
// End of the printed text.
    }

    private List<String> uploadNewSegments() {
        if (++uploads > 2) {
            throw new IllegalStateException("no more segments");
        }
        return List.of(Integer.toString(uploads));
    }

    private Content withSegments(Content manifest, List<String> segments) {
        return Content.utf8(manifest.utf8() + " " + String.join(" ", segments));
    }
}
