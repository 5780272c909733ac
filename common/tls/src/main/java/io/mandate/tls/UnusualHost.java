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

/** A server's name that the JVM matches with no certificate, such as {@code stack_etcd}. */
record UnusualHost(String name) {
    /** The kind of an alternative name, RFC 5280 §4.2.1.6. */
    private static final int DNS_NAME = 2;

    /** gRPC leaves the port on a name that {@link java.net.URI} does not know. */
    private static final Pattern HOST = Pattern.compile("([\\w.-]+?)\\.?(:\\d+)?");

    /** The host to which a handshake goes, if it is unusual. */
    static Optional<UnusualHost> of(@Nullable SSLSession handshake) {
        String peer = handshake == null ? null : handshake.getPeerHost();
        Matcher host = HOST.matcher(peer == null ? "" : peer);
        return host.matches() && (host.group(1).contains("_") || host.group(2) != null)
                ? Optional.of(new UnusualHost(host.group(1)))
                : Optional.empty();
    }

    /** Only alternative names count, and a wildcard stands for exactly the first label (RFC 9525 §6.3). */
    void requireIn(X509Certificate certificate) throws CertificateException {
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        List<String> names = alternatives == null
                ? List.of()
                : alternatives.stream()
                        .filter(alternative -> alternative.get(0).equals(DNS_NAME))
                        .map(alternative -> (String) alternative.get(1))
                        .toList();
        int dot = name.indexOf('.');
        String wildcard = dot > 0 ? "*" + name.substring(dot) : name;
        if (names.stream().noneMatch(valid -> valid.equalsIgnoreCase(name) || valid.equalsIgnoreCase(wildcard))) {
            throw new CertificateException("the certificate is valid for the names " + names + ", not for " + name);
        }
    }
}
