package io.mandate.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the certificates in a PEM text. One damaged block fails the whole text, because a silently skipped CA
 * certificate would be noticed only when that CA's clients are refused.
 *
 * <p>{@code CertificateFactory.generateCertificates} cannot replace this class: it fails on a file that also has the
 * private key, skips a block whose line BEGIN is damaged, and refuses a {@link NamelessCertificate}.
 */
final class CertificateBlocks {
    private static final Pattern COMMENT = Pattern.compile("(?m)^#.*");

    /** Matches a complete block, or the stray BEGIN or END line of a damaged one, even with typographic dashes. */
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN CERTIFICATE-----(?<content>[^-]*+)-----END CERTIFICATE-----"
                    + "|\\p{Pd} ?BEGIN (?<other>TRUSTED CERTIFICATE|X509 CERTIFICATE|PKCS7)"
                    + "|\\p{Pd} ?(?:BEGIN|END) CERT(?!IFICATE REQUEST)");

    private CertificateBlocks() {}

    /** Returns the certificates in a text, which may also have comments and other blocks, such as the private key. */
    static List<X509Certificate> parse(String text) throws CertificateException {
        String blocks = COMMENT.matcher(text).replaceAll("");
        List<X509Certificate> found = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(blocks); block.find(); ) {
            try {
                found.add(certificate(block));
            } catch (CertificateException unreadable) {
                long line = blocks.substring(0, block.start() + 1).lines().count();
                throw new CertificateException(
                        "certificate " + (found.size() + 1) + ", at line " + line + ", " + unreadable.getMessage(),
                        unreadable);
            }
        }
        if (found.isEmpty()) {
            throw new CertificateException(
                    "there is no certificate in the text; it begins with '-----BEGIN CERTIFICATE-----'");
        }
        return found;
    }

    private static X509Certificate certificate(Matcher block) throws CertificateException {
        String other = block.group("other");
        if (other != null) {
            throw new CertificateException("is a block '" + other + "': convert it with 'openssl "
                    + (other.equals("PKCS7") ? "pkcs7 -print_certs" : "x509") + "'");
        }
        String content = block.group("content");
        if (content == null) {
            throw new CertificateException("is cut off: it needs both '-----BEGIN CERTIFICATE-----' and"
                    + " '-----END CERTIFICATE-----'; copy it again");
        }
        try {
            return NamelessCertificate.parse(Base64.getDecoder().decode(content.replaceAll("\\s", "")));
        } catch (CertificateException | IllegalArgumentException damaged) {
            throw new CertificateException(
                    "cannot be read (" + damaged.getMessage() + "): copy it again, or remove it", damaged);
        }
    }
}
