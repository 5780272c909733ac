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

    @Test
    void theCurveIsNotGuessedFromTheLength() {
        assertThatThrownBy(() -> PrivateKeys.parse(sec1("01".repeat(32), "")))
                .isInstanceOf(GeneralSecurityException.class)
                .hasMessageContainingAll("curve", "the key names none");
    }

    @Test
    void aKeyThatNamesNoCurveHasThatOfItsCertificate() throws GeneralSecurityException {
        ECPrivateKey key = (ECPrivateKey) PrivateKeys.parse(sec1("01".repeat(31), ""), p256());

        assertThat(key.getParams().getOrder()).isEqualTo(p256().getOrder());
    }

    @Test
    void explicitParametersAreRead() throws GeneralSecurityException {
        String beforeOrder = der("02", "01") + der("30", "") + der("30", "") + der("04", "");
        String ofP256 = der(
                "a0", der("30", beforeOrder + der("02", "00" + p256().getOrder().toString(16))));
        String ofAnother = der("a0", der("30", beforeOrder + der("02", "7f".repeat(32))));

        ECPrivateKey key = (ECPrivateKey) PrivateKeys.parse(sec1("01".repeat(31), ofP256));

        assertThat(key.getParams().getOrder()).isEqualTo(p256().getOrder());
        assertThatThrownBy(() -> PrivateKeys.parse(sec1("01".repeat(32), ofAnother)))
                .hasMessageContaining("explicit parameters of another curve");
    }

    private static ECParameterSpec p256() throws GeneralSecurityException {
        AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
        curve.init(new ECGenParameterSpec("secp256r1"));
        return curve.getParameterSpec(ECParameterSpec.class);
    }

    @Test
    void aKeyOnAnUnknownCurveIsRefused() {
        String secret = "01".repeat(32);

        assertThatThrownBy(() -> PrivateKeys.parse(sec1(secret, der("a0", der("06", "2a0304")))))
                .isInstanceOf(GeneralSecurityException.class)
                .hasMessageContainingAll("is unknown", "1.2.3.4", "P-256");
    }
}
