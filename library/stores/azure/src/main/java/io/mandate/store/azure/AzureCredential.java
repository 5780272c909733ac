package io.mandate.store.azure;

import io.mandate.store.support.BearerToken;
import io.mandate.store.support.RenewedCredential;
import io.mandate.store.support.RenewedCredential.Issued;
import java.util.Base64;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A credential that authorizes a store's requests to Azure Storage. Instances are immutable and thread-safe, and
 * {@code toString()} shows no secret.
 *
 * @apiNote For applications.
 */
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
     * Returns a credential that uses the managed identity of this process: on a virtual machine, in App Service,
     * Functions or Container Apps, or in a pod with a workload identity. If there are several identities, the
     * environment variable {@code AZURE_CLIENT_ID} selects one. The endpoint must use HTTPS.
     */
    public static AzureCredential managedIdentity() {
        return managedIdentity(System.getenv());
    }

    static AzureCredential managedIdentity(Map<String, String> environment) {
        return new AzureCredential(Kind.TOKEN, new ManagedIdentity(environment));
    }

    /**
     * Returns a credential that gets access tokens from a supplier, such as one based on the azure-identity library.
     * The endpoint must use HTTPS.
     *
     * @param source supplies a token for {@code https://storage.azure.com/}. The store calls it every minute and
     *     whenever Azure has refused the last token, on one thread at a time. It may block
     */
    public static AzureCredential token(Supplier<String> source) {
        return new AzureCredential(Kind.TOKEN, () -> Issued.of(BearerToken.checked(source.get())));
    }

    /**
     * Returns a credential that uses a key of the storage account. Such a key grants access to the whole account.
     *
     * @param accountKey the key in Base64, as Azure displays it
     * @throws IllegalArgumentException if the key is not valid Base64
     */
    public static AzureCredential key(String accountKey) {
        String checked = checkedKey(accountKey);
        return keys(() -> checked);
    }

    /**
     * Returns a credential that gets the account key from a supplier, so that the key can be rotated.
     *
     * @param source supplies the key in Base64, and is called in the same way as the supplier of {@link #token}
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
            // Fall through to the exception below, which omits this cause because it quotes the key.
        }
        throw new IllegalArgumentException(
                "the key of the storage account is not in Base64: copy it from 'az storage account keys list'");
    }

    /**
     * Returns a credential that uses a shared access signature (SAS). The signature must permit reading, creating and
     * writing blobs in the container, and the store fails once the signature has expired.
     *
     * @param query the signature's query string, with or without the leading question mark
     * @throws IllegalArgumentException if the query has no {@code sig} parameter, or contains spaces
     */
    public static AzureCredential signature(String query) {
        String checked = checkedSignature(query);
        return signatures(() -> checked);
    }

    /**
     * Returns a credential that gets the shared access signature from a supplier, so that the signature can be replaced
     * before it expires.
     *
     * @param source supplies the query string, and is called in the same way as the supplier of {@link #token}
     */
    public static AzureCredential signatures(Supplier<String> source) {
        return new AzureCredential(Kind.SIGNATURE, () -> Issued.of(checkedSignature(source.get())));
    }

    private static String checkedSignature(String query) {
        String parameters = query.strip().replaceFirst("^\\?", "");
        if (!SIGNATURE.matcher(parameters).matches()) {
            throw new IllegalArgumentException(
                    "the shared access signature has no parameter sig, or contains spaces: copy all of"
                            + " what 'az storage container generate-sas' prints, without quotes");
        }
        return parameters;
    }

    /**
     * Returns a new, empty cache of this credential's secret, for one store.
     *
     * @throws IllegalArgumentException if the secret is a token, and would be sent over plain HTTP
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

    /** Returns the request with the token, the shared-key signature or the shared access signature added. */
    BlobRequest authorize(BlobRequest request, String account, String secret) {
        return switch (kind) {
            case TOKEN -> request.withHeader("Authorization", "Bearer " + secret);
            case KEY -> new SharedKey(account, Base64.getDecoder().decode(secret)).apply(request);
            case SIGNATURE -> request.withQuery(secret);
        };
    }

    /** Returns the kind of this credential, without the secret. */
    @Override
    public String toString() {
        return "AzureCredential[" + kind.word + "]";
    }
}
