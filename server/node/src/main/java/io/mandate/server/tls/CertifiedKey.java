package io.mandate.server.tls;

import io.mandate.server.files.PrivateFiles;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX500NameUtil;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A new key on the curve P-256 with its certificate, for nodes without one, for the demo and for tests. Immutable. */
public record CertifiedKey(PrivateKey key, X509Certificate certificate) {
    /** How long a certificate is valid: one year, as in etcd. */
    private static final Duration VALIDITY = Duration.ofDays(365);

    /** Certificates are valid from before they were made, for clocks that are behind. */
    private static final Duration BACKDATING = Duration.ofDays(1);

    private static final SecureRandom RANDOM = new SecureRandom();

    /** A certificate that signs itself, and can sign others; valid for a year. */
    public static CertifiedKey selfSigned(String commonName, List<String> hosts) {
        return create(null, commonName, hosts, Instant.now().plus(VALIDITY));
    }

    /** A certificate for servers and clients that this one signs; valid for a year. */
    public CertifiedKey issue(String commonName, List<String> hosts) {
        return issue(commonName, hosts, Instant.now().plus(VALIDITY));
    }

    /** As {@link #issue(String, List)}, valid until a moment. */
    public CertifiedKey issue(String commonName, List<String> hosts, Instant expiry) {
        return create(this, commonName, hosts, expiry);
    }

    private static CertifiedKey create(
            @Nullable CertifiedKey issuer, String commonName, List<String> hosts, Instant expiry) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            X500Name subject =
                    new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    issuer == null ? subject : JcaX500NameUtil.getSubject(issuer.certificate),
                    new BigInteger(127, RANDOM),
                    Date.from(Instant.now().minus(BACKDATING)),
                    Date.from(expiry),
                    subject,
                    pair.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(issuer == null));
            if (!hosts.isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(hosts.stream().map(CertifiedKey::name).toArray(GeneralName[]::new)));
            }
            ContentSigner signer = new JcaContentSignerBuilder("SHA256withECDSA")
                    .build(issuer == null ? pair.getPrivate() : issuer.key);
            return new CertifiedKey(
                    pair.getPrivate(), new JcaX509CertificateConverter().getCertificate(builder.build(signer)));
        } catch (GeneralSecurityException | OperatorCreationException | IOException failed) {
            throw new IllegalStateException("this JVM cannot make a certificate: " + failed.getMessage(), failed);
        }
    }

    private static GeneralName name(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? new GeneralName(GeneralName.dNSName, UrlAuthority.withoutRoot(host))
                : new GeneralName(GeneralName.iPAddress, NetUtil.bytesToIpAddress(address));
    }

    /** Writes certificate and key into one file with mode 0600, and returns it. */
    public Path write(Path file) throws IOException {
        return write(file, certificateBlock() + block("PRIVATE KEY", key.getEncoded()));
    }

    /** Writes the certificate alone, and returns the file. */
    public Path writeCertificate(Path file) throws IOException {
        return write(file, certificateBlock());
    }

    private static Path write(Path file, String text) throws IOException {
        PrivateFiles.write(file, out -> out.write(text.getBytes(StandardCharsets.US_ASCII)));
        return file;
    }

    private String certificateBlock() throws IOException {
        try {
            return block("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException malformed) {
            throw new IOException(malformed);
        }
    }

    private static String block(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    /** Returns the certificate's subject, and never the private key. */
    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().getName();
    }
}
