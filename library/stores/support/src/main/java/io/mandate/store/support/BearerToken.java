package io.mandate.store.support;

import io.mandate.election.store.StoreException;
import io.mandate.store.support.RenewedCredential.Issued;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Caches a bearer token from a source that does not report when the token expires. The source is asked again every
 * minute. That suffices because most tokens last an hour, and their source replaces them in time, as the kubelet does
 * for pods. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class BearerToken {
    private static final Pattern VISIBLE = Pattern.compile("[!-~]*");

    private final RenewedCredential<String> token;

    /**
     * Creates the cache, without asking the source yet.
     *
     * @param server the name of the server, for error messages
     * @param source supplies tokens, which are {@linkplain #checked validated}. It is called by one thread at a time,
     *     and may block
     */
    public BearerToken(String server, Supplier<String> source) {
        this.token = new RenewedCredential<>("the token for " + server, () -> Issued.of(checked(source.get())));
    }

    /**
     * Validates a token, and returns it without surrounding whitespace. Without this check, Java's HTTP client would
     * quote a malformed header in its exception, and the token would end up in logs.
     *
     * @throws IllegalStateException if the token contains anything but visible ASCII characters
     */
    public static String checked(String token) {
        String stripped = token.strip();
        if (!VISIBLE.matcher(stripped).matches()) {
            throw new IllegalStateException("the token has spaces or other characters that are not visible ASCII");
        }
        return stripped;
    }

    /**
     * Returns the current token. Only the first call waits for the source.
     *
     * @throws StoreException if there is no token yet and the source fails
     */
    public String get() {
        return token.get();
    }

    /**
     * Returns a replacement for a token that the server has refused, and waits for the source if necessary. Returns the
     * same token if the source has no newer one.
     *
     * @throws StoreException if the source fails
     */
    public String instead(String refused) {
        return token.instead(refused);
    }
}
