package io.mandate.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks one certificate chain against the constraints in its CA certificates: name constraints, extended key usages
 * and path length. The JDK ignores all constraints of a trusted CA, and the extended key usages of intermediate CAs. It
 * also does not reveal which certification path it accepted, so this class searches for a path that satisfies the
 * constraints. Not thread-safe.
 */
final class CaConstraints {
    /** Limits the signature checks of one search, as Go does. Cross-signed CAs can form very many paths. */
    private static final int SIGNATURES_MAX = 100;

    private static final String ANY_USAGE = "2.5.29.37.0";

    /** The extended key usage that the peer needs for its role in the handshake. */
    enum Usage {
        SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
        CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

        private final String label;
        private final String oid;

        Usage(String label, String oid) {
            this.label = label;
            this.oid = oid;
        }
    }

    private final List<X509Certificate> trusted;
    private final List<X509Certificate> candidates;
    private final Usage usage;
    private final @Nullable String host;
    private int signatures;
    private @Nullable CertificateException firstFault;

    private CaConstraints(
            List<X509Certificate> trusted, List<X509Certificate> chain, Usage usage, @Nullable String host) {
        this.trusted = trusted;
        this.candidates = Stream.concat(
                        trusted.stream(), chain.stream().filter(link -> link.getBasicConstraints() >= 0))
                .distinct()
                .toList();
        this.usage = usage;
        this.host = host;
    }

    /**
     * Checks a chain that the JVM has accepted.
     *
     * @param host the server's host name; null for an IP address or a client
     */
    static void check(List<X509Certificate> trusted, List<X509Certificate> chain, Usage usage, @Nullable String host)
            throws CertificateException {
        X509Certificate own = chain.getFirst();
        if (trusted.stream().anyMatch(known -> isTrustedAs(own, known))) {
            return;
        }
        CaConstraints search = new CaConstraints(trusted, chain, usage, host);
        if (!search.leadsToTrust(List.of(own))) {
            throw search.firstFault != null
                    ? search.firstFault
                    : new CertificateException("no trusted CA has signed the certificate");
        }
    }

    /**
     * Whether the peer's certificate is itself the trusted certificate {@code known}. A trusted certificate that is not
     * a CA also matches a renewal with the same subject and key.
     */
    private static boolean isTrustedAs(X509Certificate own, X509Certificate known) {
        return known.equals(own)
                || (known.getBasicConstraints() < 0
                        && known.getPublicKey().equals(own.getPublicKey())
                        && known.getSubjectX500Principal().equals(own.getSubjectX500Principal()));
    }

    private boolean leadsToTrust(List<X509Certificate> path) throws CertificateException {
        for (X509Certificate ca : candidates) {
            if (!path.contains(ca) && hasSigned(ca, path.getLast()) && allows(ca, path)) {
                List<X509Certificate> longer = new ArrayList<>(path);
                longer.add(ca);
                if (trusted.contains(ca) || leadsToTrust(longer)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean hasSigned(X509Certificate ca, X509Certificate signed) throws CertificateException {
        if (!ca.getSubjectX500Principal().equals(signed.getIssuerX500Principal())) {
            return false;
        }
        if (++signatures > SIGNATURES_MAX) {
            throw new CertificateException("the chain needs more than " + SIGNATURES_MAX
                    + " checks of signatures: present and trust fewer CAs of the same name");
        }
        try {
            signed.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException ofAnotherKey) {
            return false;
        }
    }

    private boolean allows(X509Certificate ca, List<X509Certificate> below) {
        String label = "the CA '" + ca.getSubjectX500Principal() + "'";
        try {
            if (!trusted.contains(ca)) {
                ca.checkValidity();
            }
            List<String> usages = ca.getExtendedKeyUsage();
            if (usages != null && !usages.contains(usage.oid) && !usages.contains(ANY_USAGE)) {
                throw new CertificateException("the extended key usage of " + label + " lacks " + usage.label
                        + ": add it there, or use another CA");
            }
            long between = below.stream()
                    .skip(1)
                    .filter(link -> !link.getSubjectX500Principal().equals(link.getIssuerX500Principal()))
                    .count();
            int betweenMax = ca.getBasicConstraints();
            if (betweenMax >= 0 && between > betweenMax) {
                throw new CertificateException(label + " allows " + betweenMax + " CAs below it, and the chain"
                        + " has " + between + ": raise its path length, or trust the lowest of them");
            }
            NameConstraints.check(ca, below, host);
            return true;
        } catch (CertificateException fault) {
            firstFault = firstFault == null ? fault : firstFault;
            return false;
        }
    }
}
