package io.mandate.verify.clients;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Certificates in PEM, made of a description such as {@code permit=dns:a.example > - > san=dns:b.example}. It has the
 * traits of each certificate from the root down.
 *
 * @param presented all but the root, the client's first
 */
record CertificateChain(String root, String presented, String key) {
    static CertificateChain of(String description, int number)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        String[] links = description.split(" > ", -1);
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        List<String> blocks = new ArrayList<>();
        KeyPair signer = generator.generateKeyPair();
        X500Name issuer = new X500Name("CN=root" + number);
        for (int level = 0; level < links.length; level++) {
            List<String> traits = List.of(links[level].split(" ", -1));
            boolean last = level == links.length - 1;
            KeyPair keys = level == 0 ? signer : generator.generateKeyPair();
            X500Name subject =
                    level == 0 ? issuer : new X500Name(value(traits, "subject", last ? "CN=app" : "CN=level" + level));
            Instant start = Instant.now().plus(Duration.ofDays(Integer.parseInt(value(traits, "from", "-1"))));
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    issuer,
                    new BigInteger(value(traits, "serial", Integer.toString(level + 1))),
                    Date.from(start),
                    Date.from(start.plus(Duration.ofDays(2))),
                    subject,
                    keys.getPublic());
            extend(builder, traits, !last);
            blocks.add(block(
                    "CERTIFICATE",
                    builder.build(new JcaContentSignerBuilder(value(traits, "hash", "SHA256") + "withECDSA")
                                    .build(signer.getPrivate()))
                            .getEncoded()));
            signer = keys;
            issuer = subject;
        }
        String presented = blocks.stream().skip(links.length == 1 ? 0 : 1).reduce("", (above, below) -> below + above);
        return new CertificateChain(
                blocks.get(0),
                presented,
                block("PRIVATE KEY", signer.getPrivate().getEncoded()));
    }

    private static void extend(X509v3CertificateBuilder builder, List<String> traits, boolean signs)
            throws IOException {
        String authority = value(traits, "ca", Boolean.toString(signs));
        builder.addExtension(
                Extension.basicConstraints,
                true,
                authority.matches("\\d")
                        ? new BasicConstraints(Integer.parseInt(authority))
                        : new BasicConstraints(Boolean.parseBoolean(authority)));
        GeneralName[] names = values(traits, "san").map(CertificateChain::name).toArray(GeneralName[]::new);
        if (names.length > 0) {
            builder.addExtension(
                    Extension.subjectAlternativeName, traits.contains("critical"), new GeneralNames(names));
        }
        KeyPurposeId[] usages =
                values(traits, "eku").map(CertificateChain::usage).toArray(KeyPurposeId[]::new);
        if (usages.length > 0) {
            builder.addExtension(Extension.extendedKeyUsage, traits.contains("critical"), new ExtendedKeyUsage(usages));
        }
        if (traits.contains("only-enciphers")) {
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyEncipherment));
        }
        if (traits.contains("unknown-extension")) {
            builder.addExtension(new ASN1ObjectIdentifier("2.999.1"), traits.contains("critical"), DERNull.INSTANCE);
        }
        GeneralSubtree[] permitted = subtrees(traits, "permit");
        GeneralSubtree[] excluded = subtrees(traits, "exclude");
        if (permitted.length + excluded.length > 0) {
            builder.addExtension(
                    Extension.nameConstraints,
                    true,
                    new NameConstraints(
                            permitted.length == 0 ? null : permitted, excluded.length == 0 ? null : excluded));
        }
    }

    private static GeneralSubtree[] subtrees(List<String> traits, String trait) {
        return values(traits, trait).map(name -> new GeneralSubtree(name(name))).toArray(GeneralSubtree[]::new);
    }

    private static KeyPurposeId usage(String name) {
        return switch (name) {
            case "client" -> KeyPurposeId.id_kp_clientAuth;
            case "server" -> KeyPurposeId.id_kp_serverAuth;
            case "any" -> KeyPurposeId.anyExtendedKeyUsage;
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static GeneralName name(String text) {
        String[] parts = text.split(":", 2);
        return switch (parts[0]) {
            case "dns" -> new GeneralName(GeneralName.dNSName, parts[1]);
            case "ip" -> new GeneralName(GeneralName.iPAddress, parts[1]);
            case "mail" -> new GeneralName(GeneralName.rfc822Name, parts[1]);
            case "uri" -> new GeneralName(GeneralName.uniformResourceIdentifier, parts[1]);
            default -> throw new IllegalArgumentException(text);
        };
    }

    private static Stream<String> values(List<String> traits, String name) {
        return traits.stream()
                .filter(trait -> trait.startsWith(name + "="))
                .map(trait -> trait.substring(name.length() + 1));
    }

    private static String value(List<String> traits, String name, String otherwise) {
        return values(traits, name).findFirst().orElse(otherwise);
    }

    private static String block(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
