package io.mandate.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateKeysTest {
    /** A value of DER that is shorter than 128 bytes, in hexadecimal. */
    private static String der(String tag, String content) {
        return tag + HexFormat.of().toHexDigits((byte) (content.length() / 2)) + content;
    }

    private static String sec1(String secret, String parameters) {
        byte[] key = HexFormat.of().parseHex(der("30", der("02", "01") + der("04", secret) + parameters));
        return "-----BEGIN EC PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                + "\n-----END EC PRIVATE KEY-----\n";
    }

    /** Two curves have secrets of 32 bytes, and some tools leave out a secret's leading zeros. */
    @ParameterizedTest
    @CsvSource({
        "secp256r1, 2a8648ce3d030107, 32",
        "secp256r1, 2a8648ce3d030107, 31",
        "secp256k1, 2b8104000a, 32",
        "secp384r1, 2b81040022, 48",
        "secp521r1, 2b81040023, 66",
        "secp521r1, 2b81040023, 65"
    })
    void theCurveIsTheOneThatTheKeyNames(String curve, String oid, int secretBytes) throws GeneralSecurityException {
        String secret = "01".repeat(secretBytes);
        AlgorithmParameters expected = AlgorithmParameters.getInstance("EC");
        expected.init(new ECGenParameterSpec(curve));

        ECPrivateKey key = (ECPrivateKey) PrivateKeys.parse(sec1(secret, der("a0", der("06", oid))));

        assertThat(key.getParams().getCurve())
                .isEqualTo(expected.getParameterSpec(ECParameterSpec.class).getCurve());
        assertThat(key.getS()).isEqualTo(new BigInteger(secret, 16));
    }

    @ParameterizedTest
    @CsvSource({"32, ''", "48, ''", "32, a0053003020101"})
    void aKeyThatNamesNoCurveHasTheOneOfItsLength(int secretBytes, String parameters) throws GeneralSecurityException {
        ECPrivateKey key = (ECPrivateKey) PrivateKeys.parse(sec1("01".repeat(secretBytes), parameters));

        assertThat(key.getParams().getOrder().bitLength()).isEqualTo(8 * secretBytes);
    }

    @Test
    void aKeyOnAnUnknownCurveIsRefused() {
        String secret = "01".repeat(32);

        assertThatThrownBy(() -> PrivateKeys.parse(sec1(secret, der("a0", der("06", "2a0304")))))
                .isInstanceOf(GeneralSecurityException.class)
                .hasMessageContainingAll("is unknown", "1.2.3.4", "P-256");
    }
}
