package io.mandate.server.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateChecksTest {
    @Test
    void aRevokedAuthorityCountsAlsoIfItIsTrustedAndNotPresented(@TempDir Path directory) throws Exception {
        CertifiedKey authority = CertifiedKey.selfSigned("authority", List.of());
        Path trusted = authority.writeCertificate(directory.resolve("trusted"));
        Date now = Date.from(Instant.now());
        Path revoked = Files.write(
                directory.resolve("revoked"),
                new JcaX509v2CRLBuilder(authority.certificate(), now)
                        .addCRLEntry(authority.certificate().getSerialNumber(), now, 0)
                        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(authority.key()))
                        .getEncoded());
        X509Certificate[] leaf = {authority.issue("app", List.of()).certificate()};

        new CertificateChecks(new TlsOptions.Trust(trusted, null, List.of(), List.of("app")))
                .checkClientTrusted(leaf, "EC");
        assertThatThrownBy(() -> new CertificateChecks(new TlsOptions.Trust(trusted, revoked, List.of(), List.of()))
                        .checkClientTrusted(leaf, "EC"))
                .hasMessageContaining("is revoked");
        assertThatThrownBy(
                        () -> new CertificateChecks(new TlsOptions.Trust(trusted, null, List.of(), List.of("member")))
                                .checkClientTrusted(leaf, "EC"))
                .hasMessageContaining("common name");
    }
}
