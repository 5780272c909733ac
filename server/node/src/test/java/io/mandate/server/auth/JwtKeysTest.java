package io.mandate.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.AuthState;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.tls.CertifiedKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JwtKeysTest {
    @TempDir
    private Path directory;

    private Path key(String name) throws IOException {
        return CertifiedKey.selfSigned(name, List.of()).write(directory.resolve(name));
    }

    @ParameterizedTest
    @CsvSource({"RS256, RSA, 2048", "PS256, RSA, 2048", "ES256, EC, 256", "ES512, EC, 521", "EdDSA, EdDSA, 255"})
    void thePublicKeyFollowsFromThePrivateOne(String method, String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        JwtKeys derived = new JwtKeys(new AuthOptions.Jwt(method, pem("PRIVATE", pair.getPrivate()), null));
        JwtKeys given = new JwtKeys(new AuthOptions.Jwt(method, null, pem("PUBLIC", pair.getPublic())));

        String token = derived.sign("app", 7, 5_000);

        assertThat(derived.verify(token)).isPresent().isEqualTo(given.verify(token));
    }

    private Path pem(String kind, Key key) throws IOException {
        Path file = directory.resolve(kind);
        String text = "-----BEGIN %1$s KEY-----\n%2$s\n-----END %1$s KEY-----\n"
                .formatted(kind, Base64.getEncoder().encodeToString(key.getEncoded()));
        PrivateFiles.write(file, out -> out.write(text.getBytes(StandardCharsets.US_ASCII)));
        return file;
    }

    /** The JDK writes the curve around a key, not into it. */
    @Test
    void aPrivateKeyThatNamesNoCurveHasThatOfThePublicKey() throws IOException {
        CertifiedKey pair = CertifiedKey.selfSigned("own", List.of());
        byte[] bare = PrivateKeyInfo.getInstance(pair.key().getEncoded())
                .getPrivateKey()
                .getOctets();
        Path own = directory.resolve("bare");
        String text = "-----BEGIN EC PRIVATE KEY-----\n" + Base64.getEncoder().encodeToString(bare)
                + "\n-----END EC PRIVATE KEY-----\n";
        PrivateFiles.write(own, out -> out.write(text.getBytes(StandardCharsets.US_ASCII)));

        JwtKeys keys = new JwtKeys(new AuthOptions.Jwt("ES256", own, pair.writeCertificate(directory.resolve("pub"))));

        assertThat(keys.verify(keys.sign("app", 7, 5_000))).isPresent();
    }

    @Test
    void onlyTheOwnKeyAndMethodAreAccepted() throws IOException {
        Path own = key("own");
        Path other = key("other");
        String token = new JwtKeys(new AuthOptions.Jwt("ES256", own, own)).sign("app", 7, 5_000);
        JwtKeys verifier = new JwtKeys(new AuthOptions.Jwt("ES256", null, own));
        assertThat(verifier.verify(token)).contains(new Tokens.Token("app", AuthState.versionOf(7, true), 5_000));

        String unsigned = "eyJhbGciOiJub25lIn0." + token.split("\\.", -1)[1] + ".";
        assertThat(List.of(
                        unsigned,
                        "",
                        "a.b.c",
                        new JwtKeys(new AuthOptions.Jwt("ES256", other, other)).sign("app", 7, 5_000),
                        new JwtKeys(new AuthOptions.Jwt("HS256", own, null)).sign("app", 7, 5_000)))
                .allSatisfy(forged -> assertThat(verifier.verify(forged)).isEmpty());
        assertThatThrownBy(() -> new JwtKeys(new AuthOptions.Jwt("ES256", own, other)))
                .hasMessageContaining("is not the public key of");
        assertThatThrownBy(() -> new JwtKeys(new AuthOptions.Jwt("RS256", own, own)))
                .hasMessageContaining("cannot sign by RS256");
        assertThatThrownBy(() -> new JwtKeys(new AuthOptions.Jwt("none", own, own)))
                .hasMessageContaining("is unknown");
    }
}
