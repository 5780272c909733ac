package io.mandate.server.tls;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * TLS on one port of a node. Files are in PEM, and are read again within a second after they have changed. Immutable.
 *
 * @param certificate the node's certificate, followed by those of intermediate authorities; null for a self-signed one,
 *     which the node keeps in its data directory: that encrypts, and proves nothing
 * @param key the certificate's private key, without a password; null if the certificate is
 * @param trust which certificates the other side must present; null if it needs none
 * @param protocols of "TLSv1.2" and "TLSv1.3", at least one
 * @param cipherSuites those of TLS 1.2 by their IANA names; empty for those with forward secrecy and AEAD
 * @param connecting what the node presents when it connects to another member; null for {@code certificate}
 */
public record TlsOptions(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Trust trust,
        List<String> protocols,
        List<String> cipherSuites,
        @Nullable KeyFiles connecting) {
    /** The versions that are served, the older one first. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

    /**
     * Which certificates are accepted.
     *
     * @param authorities those that must have signed it
     * @param revoked lists of revoked certificates, in PEM or DER; null for none
     * @param hostNames it must be valid for one of them; empty for any
     * @param commonNames it must have one of them; empty for any
     */
    public record Trust(Path authorities, @Nullable Path revoked, List<String> hostNames, List<String> commonNames) {
        public Trust {
            hostNames = List.copyOf(hostNames);
            commonNames = List.copyOf(commonNames);
        }
    }

    /** A certificate, followed by those of intermediate CAs, and its private key. */
    public record KeyFiles(Path certificate, Path key) {}

    /** Options with one certificate for both directions. */
    public TlsOptions(
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Trust trust,
            List<String> protocols,
            List<String> cipherSuites) {
        this(certificate, key, trust, protocols, cipherSuites, null);
    }

    public TlsOptions {
        protocols = List.copyOf(protocols);
        cipherSuites = List.copyOf(cipherSuites);
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException(
                    "certificate " + certificate + " and key " + key + ": give both, or neither");
        }
        if (protocols.isEmpty() || !PROTOCOLS.containsAll(protocols)) {
            throw new IllegalArgumentException("TLS protocols " + protocols + " must be one or both of " + PROTOCOLS);
        }
    }

    /** Mutual TLS: the other side needs a certificate that one of the authorities has signed. */
    public static TlsOptions mutual(Path certificate, Path key, Path authorities) {
        return new TlsOptions(
                certificate, key, new Trust(authorities, null, List.of(), List.of()), PROTOCOLS, List.of());
    }
}
