import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Term;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.ETags;
import io.mandate.election.guard.http.Expected;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.http.ObjectWrite;
import io.mandate.election.guard.http.StoredObject;
import io.mandate.verify.api.Example;
import java.net.URI;
import java.util.Optional;

public class GuardOfAnHttpResource extends Example {
    record Credentials(String token) {}

    @Override
    public void run() throws Exception {
        Credentials credentials = new Credentials("secret");
        Term term = lead("prices");
// As printed in docs/guides/guard-object.md:
ObjectGuard guard = ObjectGuard.on(client)
        .etags(ETags.OF_WRITE)               // this API has a version counter: each write gets its own ETag
        .metadataPrefix("X-Mandate-")        // the API keeps X-Mandate-Token and X-Mandate-Writes, and gives them back
        .signer((request, body) -> request.setHeader("Authorization", "Bearer " + credentials.token()))
        .build();
URI price = URI.create("https://api.example.com/prices/42");

guard.verifyPreconditions(URI.create("https://api.example.com/prices/mandate-probe"));

Optional<StoredObject> seen = guard.read(price);
Expected expected = seen.map(object -> Expected.etag(object.etag())).orElse(Expected.absent());
ObjectWrite result = guard.write(term, price, expected, Content.utf8("{\"cents\": 1250}").as("application/json"));
if (result instanceof ObjectWrite.Changed changed) {
    // Somebody else wrote it since it was read, in this term or in an earlier one; nothing was written. changed.current() has it.
}
// End of the printed text.
        assertThat(result).isInstanceOf(ObjectWrite.Written.class);
        ObjectWrite late = guard.write(term, price, expected, Content.utf8("late"));
        assertThat(((ObjectWrite.Changed) late).current().orElseThrow().content().utf8()).contains("1250");
    }
}
