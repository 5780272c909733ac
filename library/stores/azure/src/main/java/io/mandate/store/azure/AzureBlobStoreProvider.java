package io.mandate.store.azure;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Opens an {@link AzureBlobStore} from an address such as {@code azure-blob:account/container}. The address may
 * continue with a slash and a prefix for the blob names, and with {@code ?endpoint=…} for another cloud or an emulator.
 *
 * <p>As with the Azure CLI, the account key is read from the environment variable {@value #KEY_VARIABLE}, or else a
 * shared access signature from {@value #SIGNATURE_VARIABLE}. If neither is set, the managed identity is used.
 *
 * @apiNote For integrations.
 */
public final class AzureBlobStoreProvider implements StoreProvider {
    static final String KEY_VARIABLE = "AZURE_STORAGE_KEY";
    static final String SIGNATURE_VARIABLE = "AZURE_STORAGE_SAS_TOKEN";

    private static final Pattern ADDRESS = Pattern.compile(
            "[^:]+:(?<account>[^/?]*)/(?<container>[^/?]*)(/(?<prefix>[^?]*))?(\\?endpoint=(?<endpoint>[^?&#@]+))?");

    private final Map<String, String> environment;

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public AzureBlobStoreProvider() {
        this(System.getenv());
    }

    AzureBlobStoreProvider(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public List<String> schemes() {
        return List.of("azure-blob");
    }

    @Override
    public String example() {
        return "azure-blob:account/container";
    }

    @Override
    public LeaseStore open(String address, Duration timeout) {
        return AzureBlobStore.connect(options(address).withTimeout(timeout));
    }

    AzureBlobOptions options(String address) {
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches()) {
            // The message omits the address's query, which may be a shared access signature.
            throw new IllegalArgumentException("'" + address.replaceFirst("\\?.*", "?…")
                    + "' does not name a container of Azure: write azure-blob:account/container, and nothing more than"
                    + " a prefix and ?endpoint=https://…; " + KEY_VARIABLE + " or " + SIGNATURE_VARIABLE
                    + " can supply the credential as an environment variable");
        }
        AzureBlobOptions options = AzureBlobOptions.of(parts.group("account"), parts.group("container"));
        if (parts.group("prefix") != null) {
            options = options.withPrefix(parts.group("prefix"));
        }
        if (parts.group("endpoint") != null) {
            options = options.withEndpoint(URI.create(parts.group("endpoint")));
        }
        String key = environment.getOrDefault(KEY_VARIABLE, "");
        String signature = environment.getOrDefault(SIGNATURE_VARIABLE, "");
        if (!key.isEmpty()) {
            return options.withCredential(AzureCredential.key(key));
        }
        return signature.isEmpty() ? options : options.withCredential(AzureCredential.signature(signature));
    }
}
