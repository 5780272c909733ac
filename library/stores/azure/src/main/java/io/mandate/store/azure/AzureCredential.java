package io.mandate.store.azure;

import io.mandate.store.support.BearerToken;
import java.util.Base64;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Proves to Azure Storage that a store may use its container. Immutable and thread-safe; prints no secret. */
public final class AzureCredential {
    private static final Pattern SIGNATURE = Pattern.compile("(?:[!-~&&[^#]]*&)?sig=[!-~&&[^#]]+");

    private final String kind;
    private final Function<AzureBlobOptions, UnaryOperator<BlobRequest>> authorization;

    private AzureCredential(String kind, Function<AzureBlobOptions, UnaryOperator<BlobRequest>> authorization) {
        this.kind = kind;
        this.authorization = authorization;
    }

    /**
     * The managed identity that Azure gives this process: in a virtual machine, in App Service, Functions and Container
     * Apps, or in a pod with a workload identity. The environment variable {@code AZURE_CLIENT_ID} chooses among
     * several.
     */
    public static AzureCredential managedIdentity() {
        return token(new ManagedIdentity(System.getenv()));
    }

    /**
     * Access tokens from elsewhere, such as the library azure-identity.
     *
     * @param source gives a token for {@code https://storage.azure.com/}. It is called every minute, by one thread of
     *     the store at a time, and may block
     */
    public static AzureCredential token(Supplier<String> source) {
        return new AzureCredential("token", options -> {
            BearerToken tokens = new BearerToken(options.store(), source);
            return request -> request.withHeader("Authorization", "Bearer " + tokens.get());
        });
    }

    /**
     * A key of the storage account, which opens all that is in the account.
     *
     * @param accountKey in Base64, as Azure shows it
     */
    public static AzureCredential key(String accountKey) {
        byte[] key;
        try {
            key = Base64.getDecoder().decode(accountKey.strip());
        } catch (IllegalArgumentException malformed) {
            // Without the cause, which quotes the key.
            throw new IllegalArgumentException(
                    "the key of the storage account is not in Base64: copy it from 'az storage account keys list'");
        }
        return new AzureCredential("key", options -> new SharedKey(options.account(), key));
    }

    /**
     * A shared access signature, which must allow to read, create and write blobs of the container until it expires.
     *
     * @param query with or without the question mark before it
     */
    public static AzureCredential signature(String query) {
        String parameters = query.strip().replaceFirst("^\\?", "");
        if (!SIGNATURE.matcher(parameters).matches()) {
            throw new IllegalArgumentException(
                    "the shared access signature has no parameter sig, or blanks: copy all of"
                            + " what 'az storage container generate-sas' prints, without quotes");
        }
        return new AzureCredential("signature", options -> request -> request.withQuery(parameters));
    }

    /** Adds to the requests of a store what proves that they are allowed. May block. */
    UnaryOperator<BlobRequest> authorization(AzureBlobOptions options) {
        return authorization.apply(options);
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return "AzureCredential[" + kind + "]";
    }
}
