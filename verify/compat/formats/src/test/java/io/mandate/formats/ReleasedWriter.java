package io.mandate.formats;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermState;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Does operations on a file or an object. It is loaded with the jars of a release, and uses only what all have. */
public final class ReleasedWriter implements BiFunction<Long, String, String> {
    static final String ELECTION = "billing";

    private final Guard<?> guard;

    public ReleasedWriter(URI resource) {
        guard = guardOf(resource);
    }

    static Guard<?> guardOf(URI resource) {
        return resource.getScheme().equals("file")
                ? FileGuard.at(Path.of(resource))
                : ObjectGuard.on(HttpClient.newHttpClient()).build(resource);
    }

    /** Returns the operation's result, which is "released" if it was new, or "refused". */
    @Override
    public String apply(Long token, String operationId) {
        try {
            return guard.once(alwaysValid(token), operationId, resource -> "released");
        } catch (StaleTokenException stale) {
            return "refused";
        }
    }

    private static Term alwaysValid(long token) {
        Class<?>[] state = {TermState.class};
        return TermAccess.of((TermState) Proxy.newProxyInstance(
                TermState.class.getClassLoader(), state, (term, method, arguments) -> switch (method.getName()) {
                    case "token" -> token;
                    case "election", "candidate", "toString" -> ELECTION;
                    case "ended", "resignRequested" -> new CompletableFuture<>();
                    default -> null;
                }));
    }
}
