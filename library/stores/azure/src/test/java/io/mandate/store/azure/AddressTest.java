package io.mandate.store.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Addresses, options and credentials, which are read without a connection. */
class AddressTest {
    private static AzureBlobOptions options(String address, Map<String, String> environment) {
        return new AzureBlobStoreProvider(environment).options(address);
    }

    @Test
    void anAddressNamesTheAccountAndTheContainer() {
        AzureBlobOptions options = options("azure-blob:account/my-elections", Map.of());

        assertThat(options.blob("keys/1"))
                .hasToString("https://account.blob.core.windows.net/my-elections/mandate/keys/1");
        assertThat(options.credential()).hasToString("AzureCredential[token]");
        try (LeaseStore store = Stores.open("azure-blob:account/my-elections")) {
            assertThat(store.guarantees().store()).isEqualTo("Azure container account/my-elections");
        }
    }

    @Test
    void anAddressMayHaveAPrefixAndAnEndpoint() {
        AzureBlobOptions options = options(
                "azure-blob:account/elections/team/a?endpoint=http://127.0.0.1:10000/account",
                Map.of("AZURE_STORAGE_KEY", "c2VjcmV0"));

        assertThat(options.blob("keys/1")).hasToString("http://127.0.0.1:10000/account/elections/team/a/keys/1");
        assertThat(options.toString()).contains("AzureCredential[key]").doesNotContain("c2VjcmV0");
    }

    @Test
    void aSignatureIsReadFromTheEnvironment() {
        assertThat(options("azure-blob:account/elections", Map.of("AZURE_STORAGE_SAS_TOKEN", "sv=1&sig=secret"))
                        .credential())
                .hasToString("AzureCredential[signature]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "azure-blob:account | does not name a container of Azure: write azure-blob:account/container",
                "azure-blob://account/elections | '' is no name of a storage account",
                "azure-blob:My-Account/elections | 'My-Account' is no name of a storage account",
                "azure-blob:account/My_Elections | 'My_Elections' is no name of a container: choose 3 to 63",
                "azure-blob:account/elections/ | the prefix '' is not made of letters",
                "azure-blob:account/elections?sig=secret | does not name a container of Azure",
                "azure-blob:account/elections?endpoint=account | the endpoint 'account' is not in the form https://"
            })
    void wrongAddressesAreRefusedWithTheRightForm(String address, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Stores.open(address))
                .withMessageContaining(message)
                .satisfies(refused -> assertThat(refused.getMessage()).doesNotContain("secret"));
    }

    @Test
    void optionsAreBetweenTheirBounds() {
        AzureBlobOptions options = AzureBlobOptions.of("account", "elections");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.withTimeout(Duration.ofMillis(99)))
                .withMessage("a timeout of PT0.099S for Azure Blob Storage is not between PT0.1S and PT1M: choose"
                        + " another one");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.withPollPauseMin(Duration.ofSeconds(61)))
                .withMessageContaining("a pause between polls of PT1M1S");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.withEndpoint(URI.create("https://account.example/?sig=secret")))
                .withMessageContaining("the endpoint 'https://account.example/…' is not in the form")
                .satisfies(refused -> assertThat(refused.getMessage()).doesNotContain("secret"));
    }

    @Test
    void malformedSecretsAreRefusedAndNotPrinted() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AzureCredential.key("secret key!"))
                .withMessageContaining("is not in Base64")
                .withNoCause()
                .satisfies(refused -> assertThat(refused.getMessage()).doesNotContain("secret"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AzureCredential.signature("sv=1 sig=secret"))
                .withMessageContaining("has no parameter sig, or contains spaces")
                .satisfies(refused -> assertThat(refused.getMessage()).doesNotContain("secret"));
    }
}
