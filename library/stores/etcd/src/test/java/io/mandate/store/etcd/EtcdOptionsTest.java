package io.mandate.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdOptionsTest {
    @Test
    void optionsStayAsTheyAreWhateverBecomesOfTheListAndOfWhatIsDerivedFromThem() {
        List<String> endpoints = new ArrayList<>(List.of("http://127.0.0.1:1001"));
        EtcdOptions options = EtcdOptions.of(endpoints);
        EtcdOptions derived = options.withGroup(3).withRequestTimeout(Duration.ofSeconds(9));
        endpoints.add("http://127.0.0.1:1002");

        assertThat(options)
                .isEqualTo(new EtcdOptions(
                        List.of("http://127.0.0.1:1001"),
                        EtcdOptions.REQUEST_TIMEOUT_DEFAULT,
                        0,
                        EtcdSecurity.NONE,
                        true));
        assertThat(derived)
                .isEqualTo(new EtcdOptions(options.endpoints(), Duration.ofSeconds(9), 3, EtcdSecurity.NONE, false));
    }

    @Test
    void allMembersOfAnEncryptedAddressAreEncrypted() {
        assertThat(EtcdOptions.ofAddress("etcds://a:1,b:2").endpoints()).containsExactly("https://a:1", "https://b:2");
        assertThatThrownBy(() -> EtcdOptions.ofAddress("etcd://a:1?password=secret"))
                .hasMessageContaining("password-file")
                .hasMessageNotContaining("secret");
    }
}
