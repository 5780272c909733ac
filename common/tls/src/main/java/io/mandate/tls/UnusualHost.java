package io.mandate.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a server's host name against its certificate in the cases that the JVM refuses: a host name with an
 * underscore, such as {@code stack_etcd}, and a certificate with a DNS name that ends with a dot.
 */
record UnusualHost(String name) {
    /** The type number of a DNS name among the subject alternative names (RFC 5280 §4.2.1.6). */
    private static final int DNS_NAME = 2;

    /** Matches a host with an optional port. gRPC leaves the port on a name that {@link java.net.URI} cannot parse. */
    private static final Pattern HOST = Pattern.compile("([\\w.-]+?)\\.?(:\\d+)?");

    /** Returns the handshake's host if this class must verify it; empty if the JVM can verify it. */
    static Optional<UnusualHost> of(@Nullable SSLSession handshake, X509Certificate certificate)
            throws CertificateException {
        String peer = handshake == null ? null : handshake.getPeerHost();
        Matcher host = HOST.matcher(peer == null ? "" : peer);
        if (!host.matches()) {
            return Optional.empty();
        }
        boolean isUnusual = host.group(1).contains("_")
                || host.group(2) != null
                || (!CaTrustManager.ADDRESS.matcher(host.group(1)).matches()
                        && namesIn(certificate).stream().anyMatch(name -> name.endsWith(".")));
        return isUnusual ? Optional.of(new UnusualHost(host.group(1))) : Optional.empty();
    }

    private static List<String> namesIn(X509Certificate certificate) throws CertificateException {
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        return alternatives == null
                ? List.of()
                : alternatives.stream()
                        .filter(alternative -> alternative.getFirst().equals(DNS_NAME))
                        .map(alternative -> (String) alternative.get(1))
                        .toList();
    }

    /**
     * Throws unless the certificate is valid for this host. Only alternative names count, and a wildcard matches
     * exactly the first label (RFC 9525 §6.3).
     */
    void requireIn(X509Certificate certificate) throws CertificateException {
        List<String> names = namesIn(certificate);
        int dot = name.indexOf('.');
        String wildcard = dot > 0 ? "*" + name.substring(dot) : name;
        if (names.stream()
                .map(valid -> valid.replaceFirst("\\.$", ""))
                .noneMatch(valid -> valid.equalsIgnoreCase(name) || valid.equalsIgnoreCase(wildcard))) {
            throw new CertificateException("the certificate is valid for the names " + names + ", not for " + name);
        }
    }
}
