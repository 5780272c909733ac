package io.mandate.store.azure;

import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The settings of an {@link AzureBlobStore}. Instances are immutable: start with {@link #of}, and derive copies with
 * the {@code with} methods.
 *
 * @param account the name of the storage account, of 3 to 24 lower-case letters and digits
 * @param container the name of the container, of 3 to 63 lower-case letters, digits and single hyphens
 * @param prefix the prefix of the blob names, without a trailing slash; it may contain letters, digits, dots,
 *     underscores, hyphens and single slashes
 * @param endpoint the account's blob endpoint, such as {@code https://account.blob.core.windows.net}
 * @param credential the credential that authorizes requests to the container
 * @param timeout the timeout of one request, from 100 ms to 60 s
 * @param pollPauseMin the minimum pause between two polls of a record, from 0 to 60 s; see {@link #withPollPauseMin}
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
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
    /** The default prefix of the blob names. */
    public static final String PREFIX_DEFAULT = "mandate";

    /** The default request timeout, 1 s, which leaves time to open a TLS connection. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    /** The default minimum pause between polls, 500 ms. */
    public static final Duration POLL_PAUSE_MIN_DEFAULT = Duration.ofMillis(500);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofSeconds(60);

    private static final Pattern ACCOUNT = Pattern.compile("[a-z0-9]{3,24}");
    private static final Pattern CONTAINER = Pattern.compile("(?=.{3,63}$)[a-z0-9]+(-[a-z0-9]+)*");

    /** The form of a prefix, which allows only characters that need no escaping in a URL. */
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*");

    private static final Pattern ENDPOINT = Pattern.compile("https?://[^/@?#]+(/[a-z0-9]+)?/?");

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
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
            // The message omits the endpoint's query and user info, because the query may be a shared access signature.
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

    /**
     * Returns the default options for an existing container in the public Azure cloud, with the managed identity of
     * this process as the credential.
     */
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

    /** Returns a copy with another prefix for the blob names. Elections under different prefixes are independent. */
    public AzureBlobOptions withPrefix(String beginning) {
        return new AzureBlobOptions(
                account, container, beginning, endpoint, credential, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** Returns a copy with another blob endpoint, such as the endpoint of a sovereign cloud or an emulator. */
    public AzureBlobOptions withEndpoint(URI address) {
        return new AzureBlobOptions(
                account, container, prefix, address, credential, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** Returns a copy with another credential, such as an account key, a shared access signature or a token. */
    public AzureBlobOptions withCredential(AzureCredential proof) {
        return new AzureBlobOptions(
                account, container, prefix, endpoint, proof, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public AzureBlobOptions withTimeout(Duration limit) {
        return new AzureBlobOptions(account, container, prefix, endpoint, credential, limit, pollPauseMin, false);
    }

    /**
     * Returns a copy with another minimum pause between two polls of a record, from 0 to 60 s. A longer pause saves
     * billed reads, but a pause above a tenth of the TTL can delay a failover.
     */
    public AzureBlobOptions withPollPauseMin(Duration pause) {
        return new AzureBlobOptions(
                account, container, prefix, endpoint, credential, timeout, pause, timeoutFollowsTtl);
    }

    /** The name of the store in messages. */
    String store() {
        return "Azure container " + account + "/" + container;
    }

    /** Returns the URL of the blob that holds the record with this name. */
    URI blob(String name) {
        return URI.create(endpoint.toString().replaceFirst("/$", "") + "/" + container + "/" + prefix + "/" + name);
    }

    URI listing(String names) {
        return URI.create(endpoint.toString().replaceFirst("/$", "") + "/" + container
                + "?restype=container&comp=list&prefix=" + prefix + "/" + names);
    }
}
