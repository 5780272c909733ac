package io.mandate.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class TokenExpiryTest {
    private static final long NOW_MILLIS = 1_000_000;

    private static long renewMillis(String claims) {
        String payload =
                Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        return Login.renewMillis("header." + payload + ".signature", NOW_MILLIS);
    }

    @Test
    void aJwtIsRenewedHalfwayToItsOwnExpiry() {
        assertThat(renewMillis("{\"exp\":1010}")).isEqualTo(5_000);
        assertThat(renewMillis("{\"exp\":1.01e3}")).isEqualTo(5_000);
        assertThat(renewMillis("{\"act\":{\"exp\":9000},\"exp\":1010}")).isEqualTo(5_000);
    }

    @Test
    void aJwtWithoutAnExpiryIsRenewedAsASimpleToken() {
        long simple = Login.renewMillis("simple.12", NOW_MILLIS);

        assertThat(renewMillis("{\"act\":{\"exp\":1010}}")).isEqualTo(simple);
        assertThat(renewMillis("no JSON")).isEqualTo(simple);
    }
}
