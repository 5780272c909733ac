package io.mandate.store.support;

import io.mandate.election.store.StoreException;
import io.mandate.store.support.RenewedCredential.Issued;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The token that requests carry, from a source that does not say when it ends. Most last for an hour, and their source
 * replaces them in time, as the kubelet does for pods. So the source is asked every minute. Thread-safe.
 */
public final class BearerToken {
    private static final Pattern VISIBLE = Pattern.compile("[!-~]*");

    private final RenewedCredential<String> token;

    /**
     * Asks for no token yet.
     *
     * @param server in messages
     * @param source may block, and is called by one thread at a time. Its tokens are {@linkplain #checked checked}
     */
    public BearerToken(String server, Supplier<String> source) {
        this.token = new RenewedCredential<>("the token for " + server, () -> Issued.of(checked(source.get())));
    }

    /**
     * A token without the blanks around it. Java's HTTP client would quote a malformed header in its exception, and the
     * token would be logged.
     *
     * @throws IllegalStateException if it has other than visible ASCII characters
     */
    public static String checked(String token) {
        String stripped = token.strip();
        if (!VISIBLE.matcher(stripped).matches()) {
            throw new IllegalStateException("the token has blanks or other characters that tokens have not");
        }
        return stripped;
    }

    /**
     * The present token. Only the first call waits for the source.
     *
     * @throws StoreException if there is no token yet and the source fails
     */
    public String get() {
        return token.get();
    }

    /**
     * The token after one that the server has refused; the same again if the source has no other. Waits for the source.
     *
     * @throws StoreException if the source fails
     */
    public String instead(String refused) {
        return token.instead(refused);
    }
}
