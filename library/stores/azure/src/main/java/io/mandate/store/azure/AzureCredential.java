package io.mandate.store.azure;

import io.mandate.store.support.BearerToken;
import io.mandate.store.support.RenewedCredential;
import io.mandate.store.support.RenewedCredential.Issued;
import java.util.Base64;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Proves to Azure Storage that a store may use its container. Immutable and thread-safe; prints no secret. */
public final class AzureCredential {
    private static final Pattern SIGNATURE = Pattern.compile("(?:[!-~&&[^#]]*&)?sig=[!-~&&[^#]]+");

    private enum Kind {
        TOKEN("token"),
        KEY("key"),
        SIGNATURE("signature");

        private final String word;

        Kind(String word) {
            this.word = word;
        }
    }

    private final Kind kind;
    private final Supplier<Issued<String>> source;

    private AzureCredential(Kind kind, Supplier<Issued<String>> source) {
        this.kind = kind;
        this.source = source;
    }

    /**
     * The managed identity that Azure gives this process: in a virtual machine, in App Service, Functions and Container
     * Apps, or in a pod with a workload identity. The environment variable {@code AZURE_CLIENT_ID} chooses among
     * several. The endpoint must use HTTPS.
     */
    public static AzureCredential managedIdentity() {
        return managedIdentity(System.getenv());
    }

    static AzureCredential managedIdentity(Map<String, String> environment) {
        return new AzureCredential(Kind.TOKEN, new ManagedIdentity(environment));
    }

    /**
     * Access tokens from elsewhere, such as the library azure-identity. The endpoint must use HTTPS.
     *
     * @param source gives a token for {@code https://storage.azure.com/}. It is called every minute and when Azure has
     *     refused the last token, by one thread of the store at a time, and may block
     */
    public static AzureCredential token(Supplier<String> source) {
        return new AzureCredential(Kind.TOKEN, () -> Issued.of(BearerToken.checked(source.get())));
    }

    /**
     * A key of the storage account, which opens all that is in the account.
     *
     * @param accountKey in Base64, as Azure shows it
     */
    public static AzureCredential key(String accountKey) {
        String checked = checkedKey(accountKey);
        return keys(() -> checked);
    }

    /**
     * As {@link #key}, for a key that is rotated.
     *
     * @param source is called like that of {@link #token}
     */
    public static AzureCredential keys(Supplier<String> source) {
        return new AzureCredential(Kind.KEY, () -> Issued.of(checkedKey(source.get())));
    }

    private static String checkedKey(String accountKey) {
        try {
            if (Base64.getDecoder().decode(accountKey.strip()).length > 0) {
                return accountKey.strip();
            }
        } catch (IllegalArgumentException malformed) {
            // Refused below without this cause, which quotes the key.
        }
        throw new IllegalArgumentException(
                "the key of the storage account is not in Base64: copy it from 'az storage account keys list'");
    }

    /**
     * A shared access signature, which must allow to read, create and write blobs of the container until it expires.
     *
     * @param query with or without the question mark before it
     */
    public static AzureCredential signature(String query) {
        String checked = checkedSignature(query);
        return signatures(() -> checked);
    }

    /**
     * As {@link #signature}, for a signature that is replaced before it expires.
     *
     * @param source is called like that of {@link #token}
     */
    public static AzureCredential signatures(Supplier<String> source) {
        return new AzureCredential(Kind.SIGNATURE, () -> Issued.of(checkedSignature(source.get())));
    }

    private static String checkedSignature(String query) {
        String parameters = query.strip().replaceFirst("^\\?", "");
        if (!SIGNATURE.matcher(parameters).matches()) {
            throw new IllegalArgumentException(
                    "the shared access signature has no parameter sig, or blanks: copy all of"
                            + " what 'az storage container generate-sas' prints, without quotes");
        }
        return parameters;
    }

    /**
     * The secrets of one store, of which none is fetched yet.
     *
     * @throws IllegalArgumentException if they are tokens, and would be sent in plain HTTP
     */
    RenewedCredential<String> secrets(AzureBlobOptions options) {
        if (kind == Kind.TOKEN && !"https".equals(options.endpoint().getScheme())) {
            throw new IllegalArgumentException("the endpoint '" + options.endpoint() + "' is plain HTTP, where anybody"
                    + " could read an access token: use https://, or for an emulator give a key or a signature, such as"
                    + " in " + AzureBlobStoreProvider.KEY_VARIABLE + " or "
                    + AzureBlobStoreProvider.SIGNATURE_VARIABLE);
        }
        return new RenewedCredential<>("the " + kind.word + " for " + options.store(), source);
    }

    /** Adds to a request what proves that it is allowed. */
    BlobRequest authorize(BlobRequest request, String account, String secret) {
        return switch (kind) {
            case TOKEN -> request.withHeader("Authorization", "Bearer " + secret);
            case KEY -> new SharedKey(account, Base64.getDecoder().decode(secret)).apply(request);
            case SIGNATURE -> request.withQuery(secret);
        };
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return "AzureCredential[" + kind.word + "]";
    }
}
