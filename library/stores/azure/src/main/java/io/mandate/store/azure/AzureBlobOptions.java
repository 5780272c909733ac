package io.mandate.store.azure;

import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Which container a store uses, and how.
 *
 * @param account the name of the storage account: 3 to 24 lower-case letters and digits
 * @param container its name: 3 to 63 lower-case letters, digits and single hyphens
 * @param prefix what the names of the blobs begin with, without the slash after it: letters, digits, and {@code . _ -
 *     /}
 * @param endpoint the address of the account's blobs, such as {@code https://account.blob.core.windows.net}
 * @param credential proves that this process may use the container
 * @param timeout after which a request fails; 100 ms to 60 s
 * @param pollPauseMin the shortest pause between two looks at a record that may change; 0 to 60 s. Half a TTL or less,
 *     or a dead leader is replaced later. Reads cost money
 * @param timeoutFollowsTtl whether a request may take a third of the TTL if that is longer; true unless the timeout was
 *     chosen
 */
public record AzureBlobOptions(
        String account,
        String container,
        String prefix,
        URI endpoint,
        AzureCredential credential,
        Duration timeout,
        Duration pollPauseMin,
        boolean timeoutFollowsTtl) {
    /** What the names of the blobs begin with. */
    public static final String PREFIX_DEFAULT = "mandate";

    /** Long enough for a new connection with TLS. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    /** A successor notices within this time that a leader has resigned. */
    public static final Duration POLL_PAUSE_MIN_DEFAULT = Duration.ofMillis(500);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofSeconds(60);

    private static final Pattern ACCOUNT = Pattern.compile("[a-z0-9]{3,24}");
    private static final Pattern CONTAINER = Pattern.compile("(?=.{3,63}$)[a-z0-9]+(-[a-z0-9]+)*");

    /** Characters that need no escape in a URL. */
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*");

    private static final Pattern ENDPOINT = Pattern.compile("https?://[^/@?#]+(/[a-z0-9]+)?/?");

    /** Checks the bounds. */
    public AzureBlobOptions {
        requireAccount(account);
        if (!CONTAINER.matcher(container).matches()) {
            throw new IllegalArgumentException(
                    "'" + container + "' is no name of a container: choose 3 to 63 lower-case"
                            + " letters, digits and single hyphens, such as elections");
        }
        if (!PREFIX.matcher(prefix).matches()) {
            throw new IllegalArgumentException("the prefix '" + prefix + "' is not made of letters, digits and . _ -"
                    + " with single slashes between them: choose one such as " + PREFIX_DEFAULT);
        }
        if (!ENDPOINT.matcher(endpoint.toString()).matches()) {
            // Without its end, which may be a signature.
            throw new IllegalArgumentException("the endpoint '"
                    + endpoint.toString().replaceFirst("(?s)[?#].*|//.*@", "…")
                    + "' is not in the form https://account.blob.core.windows.net: give what 'az storage account show"
                    + " --query primaryEndpoints.blob' prints");
        }
        if (String.valueOf(endpoint.getHost()).toLowerCase(Locale.ROOT).startsWith(account + "-secondary.")) {
            throw new IllegalArgumentException(
                    "the endpoint '" + endpoint + "' is the account's copy in a second region,"
                            + " which lags and would name leaders that have gone: leave out '-secondary'");
        }
        requireBetween("timeout", TIMEOUT_MIN, timeout);
        requireBetween("pause between polls", Duration.ZERO, pollPauseMin);
    }

    /** With a fixed timeout. */
    public AzureBlobOptions(
            String account,
            String container,
            String prefix,
            URI endpoint,
            AzureCredential credential,
            Duration timeout,
            Duration pollPauseMin) {
        this(account, container, prefix, endpoint, credential, timeout, pollPauseMin, false);
    }

    private static void requireAccount(String name) {
        if (!ACCOUNT.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' is no name of a storage account, which has 3 to 24"
                    + " lower-case letters and digits: see 'az storage account list'");
        }
    }

    private static void requireBetween(String what, Duration min, Duration value) {
        if (value.compareTo(min) < 0 || value.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("a " + what + " of " + value + " for Azure Blob Storage is not between "
                    + min + " and " + MAX + ": choose another one");
        }
    }

    /** With the defaults, and the managed identity of this process. The container must exist. */
    public static AzureBlobOptions of(String account, String container) {
        requireAccount(account);
        return new AzureBlobOptions(
                account,
                container,
                PREFIX_DEFAULT,
                URI.create("https://" + account + ".blob.core.windows.net"),
                AzureCredential.managedIdentity(),
                TIMEOUT_DEFAULT,
                POLL_PAUSE_MIN_DEFAULT,
                true);
    }

    /** With other blobs. Elections with different prefixes have nothing to do with each other. */
    public AzureBlobOptions withPrefix(String beginning) {
        return new AzureBlobOptions(
                account, container, beginning, endpoint, credential, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** In another cloud than the public one, or in an emulator. */
    public AzureBlobOptions withEndpoint(URI address) {
        return new AzureBlobOptions(
                account, container, prefix, address, credential, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** With a key, a signature or a token. */
    public AzureBlobOptions withCredential(AzureCredential proof) {
        return new AzureBlobOptions(
                account, container, prefix, endpoint, proof, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** With a fixed timeout of requests, whatever the TTL is. */
    public AzureBlobOptions withTimeout(Duration limit) {
        return new AzureBlobOptions(account, container, prefix, endpoint, credential, limit, pollPauseMin, false);
    }

    /** With another shortest pause between polls. */
    public AzureBlobOptions withPollPauseMin(Duration pause) {
        return new AzureBlobOptions(
                account, container, prefix, endpoint, credential, timeout, pause, timeoutFollowsTtl);
    }

    /** The name of the store in messages. */
    String store() {
        return "Azure container " + account + "/" + container;
    }

    /** The address of a record. */
    URI blob(String name) {
        return URI.create(endpoint.toString().replaceFirst("/$", "") + "/" + container + "/" + prefix + "/" + name);
    }
}
