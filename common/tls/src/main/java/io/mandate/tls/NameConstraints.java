package io.mandate.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a CA's name constraints (RFC 5280 §4.2.1.10), which limit the names that the CA may certify. As in Go, they
 * apply to DNS names, IP addresses, email addresses and URIs, but not to the subject. The JDK's own check would treat
 * the user name in a client certificate's common name as a host name.
 */
final class NameConstraints {
    private static final String CONSTRAINTS = "2.5.29.30";
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final byte PERMITTED = (byte) 0xa0;
    private static final byte MAILBOX = (byte) 0x81;
    private static final byte HOST = (byte) 0x82;
    private static final byte URI = (byte) 0x86;
    private static final byte ADDRESS = (byte) 0x87;
    private static final Pattern HOST_OF_URI = Pattern.compile("[^:/]++://(?:[^/?#@]*+@)?([\\w.-]++)(?:[:/?#].*)?");

    /** A name or a constraint, with the DER tag of its kind. Each character of the content is one byte. */
    private record Name(byte kind, String content) {
        static Name of(byte[] der) {
            String content = new String(Der.next(ByteBuffer.wrap(der)), ISO_8859_1);
            return new Name(der[0], der[0] == ADDRESS ? content : content.toLowerCase(Locale.ROOT));
        }

        @Override
        public String toString() {
            return kind == ADDRESS ? "the address " + content.chars().boxed().toList() : "the name '" + content + "'";
        }
    }

    private final List<Name> permitted = new ArrayList<>();
    private final List<Name> excluded = new ArrayList<>();

    private NameConstraints(X509Certificate ca) {
        for (byte[] subtrees : extension(ca, CONSTRAINTS)) {
            for (byte[] subtree : Der.fields(subtrees)) {
                (subtrees[0] == PERMITTED ? permitted : excluded).add(Name.of(Der.next(ByteBuffer.wrap(subtree))));
            }
        }
    }

    /**
     * Checks the subject alternative names of the certificates below a CA.
     *
     * @param host the server's host name, which is checked too if the first certificate has no DNS name
     */
    static void check(X509Certificate ca, List<X509Certificate> below, @Nullable String host)
            throws CertificateException {
        if (ca.getExtensionValue(CONSTRAINTS) == null) {
            return;
        }
        String label = "the name constraints of the CA '" + ca.getSubjectX500Principal() + "'";
        try {
            List<Name> names = new ArrayList<>();
            below.forEach(certificate -> names.addAll(alternativeNames(certificate)));
            if (host != null && alternativeNames(below.getFirst()).stream().noneMatch(name -> name.kind() == HOST)) {
                names.add(new Name(HOST, host.toLowerCase(Locale.ROOT)));
            }
            NameConstraints constraints = new NameConstraints(ca);
            for (Name name : names) {
                if (!constraints.allow(name)) {
                    throw new CertificateException(label + " forbid " + name + ": issue a certificate without it");
                }
            }
        } catch (BufferUnderflowException damaged) {
            throw new CertificateException(label + ", or the names that they restrict, cannot be read", damaged);
        }
    }

    private static List<Name> alternativeNames(X509Certificate certificate) {
        return extension(certificate, ALTERNATIVE_NAMES).stream().map(Name::of).toList();
    }

    private static List<byte[]> extension(X509Certificate certificate, String oid) {
        byte[] wrapped = certificate.getExtensionValue(oid);
        return wrapped == null ? List.of() : Der.fields(Der.next(ByteBuffer.wrap(wrapped)));
    }

    private boolean allow(Name name) {
        List<String> inside = ofKind(permitted, name.kind());
        List<String> outside = ofKind(excluded, name.kind());
        String content = name.content();
        if (name.kind() == URI) {
            Matcher uri = HOST_OF_URI.matcher(content);
            if (!uri.matches()) {
                return inside.isEmpty() && outside.isEmpty();
            }
            content = uri.group(1);
        } else if (!List.of(MAILBOX, HOST, ADDRESS).contains(name.kind())) {
            return true;
        }
        Name judged = new Name(name.kind(), name.kind() == ADDRESS ? content : content.replaceFirst("\\.$", ""));
        return (inside.isEmpty() || inside.stream().anyMatch(subtree -> isWithin(judged, subtree)))
                && outside.stream().noneMatch(subtree -> isWithin(judged, subtree) || standsFor(judged, subtree));
    }

    private static List<String> ofKind(List<Name> subtrees, byte kind) {
        return subtrees.stream()
                .filter(subtree -> subtree.kind() == kind)
                .map(Name::content)
                .toList();
    }

    private static boolean isWithin(Name name, String subtree) {
        String content = name.content();
        if (name.kind() == ADDRESS) { // a network's address, and its mask
            int bytes = content.length();
            return subtree.length() == 2 * bytes
                    && IntStream.range(0, bytes)
                            .allMatch(i -> ((content.charAt(i) ^ subtree.charAt(i)) & subtree.charAt(bytes + i)) == 0);
        }
        if (subtree.contains("@")) {
            return content.equals(subtree);
        }
        String domain = name.kind() == MAILBOX ? content.substring(content.lastIndexOf('@') + 1) : content;
        return subtree.isEmpty()
                || domain.equals(subtree)
                || domain.endsWith(subtree.startsWith(".") ? subtree : "." + subtree);
    }

    /** Whether the name is a wildcard that matches this host. */
    private static boolean standsFor(Name name, String host) {
        int dot = host.indexOf('.');
        return name.kind() == HOST && dot > 0 && name.content().equals("*" + host.substring(dot));
    }
}
