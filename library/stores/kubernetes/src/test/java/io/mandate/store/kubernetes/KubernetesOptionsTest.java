package io.mandate.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KubernetesOptionsTest {
    private static final KubernetesOptions OPTIONS = KubernetesOptions.of("http://127.0.0.1:8001", "default");

    private static void assertRefused(ThrowingCallable options, String named) {
        assertThatThrownBy(options).isInstanceOf(IllegalArgumentException.class).hasMessageContaining(named);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1:6443", "10.0.0.1", "ftp://10.0.0.1", "https:///path", "https://a?b=c", ""})
    void whatIsNoAddressOfAServerIsRefused(String address) {
        assertRefused(() -> KubernetesOptions.of(address, "default"), "'" + address + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Billing", "-a", "a-", "a_b", "a/b", "a.b", "ü"})
    void namesThatKubernetesDoesNotAllowAreRefused(String name) {
        assertRefused(() -> OPTIONS.withNamespace(name), "namespace '" + name + "'");
        assertRefused(() -> OPTIONS.withPrefix(name), "prefix '" + name + "'");
    }

    @Test
    void aPrefixHas63CharactersAtMost() {
        assertThat(OPTIONS.withPrefix("a".repeat(KubernetesOptions.PREFIX_CHARS_MAX))
                        .prefix())
                .hasSize(63);
        assertRefused(() -> OPTIONS.withPrefix("a".repeat(64)), "63");
    }

    @Test
    void timeoutsOutOfBoundsAreRefused() {
        assertThat(OPTIONS.withTimeout(Duration.ofMillis(100)).timeout()).hasMillis(100);
        assertRefused(() -> OPTIONS.withTimeout(Duration.ofMillis(99)), "PT0.099S");
        assertRefused(() -> OPTIONS.withTimeout(Duration.ofSeconds(61)), "PT1M1S");
    }

    @Test
    void textsThatAreNoCertificatesOrKeysAreRefused() {
        String server = TestFiles.AUTHORITY;
        assertRefused(() -> OPTIONS.withAuthority("ca.crt"), "CA certificate");
        assertRefused(() -> OPTIONS.withAuthority(""), "BEGIN CERTIFICATE");
        assertRefused(() -> OPTIONS.withAuthority(server, server, "client.key"), "BEGIN PRIVATE KEY");
        assertRefused(() -> OPTIONS.withAuthority(server, "client.crt", TestFiles.CLIENT_KEY), "client's");
    }
}
