package io.mandate.server.tls;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The immutable TLS settings of one port of a node. The files are in PEM format, and the node reloads them within a
 * second after they change.
 *
 * @param certificate the file with the node's certificate, followed by any intermediate certificates. If null, the node
 *     keeps a self-signed certificate in its data directory, which encrypts connections but does not authenticate the
 *     node
 * @param key the file with the certificate's unencrypted private key; null if and only if {@code certificate} is null
 * @param trust which certificates the other side must present, or null if it needs no certificate
 * @param protocols the allowed protocols: "TLSv1.2", "TLSv1.3" or both
 * @param cipherSuites the IANA names of the allowed TLS 1.2 cipher suites, or an empty list for the suites with forward
 *     secrecy and AEAD
 * @param connecting the certificate and key that the node presents when it connects to another member, or null to use
 *     {@code certificate}
 * @apiNote For applications.
 */
public record TlsOptions(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Trust trust,
        List<String> protocols,
        List<String> cipherSuites,
        @Nullable KeyFiles connecting) {
    /** The supported TLS versions, oldest first. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

    /**
     * The conditions that the other side's certificate must meet.
     *
     * @param authorities the file with the trusted CAs, one of which must have signed the certificate
     * @param revoked a file with certificate revocation lists in PEM or DER, or null for none
     * @param hostNames the host names for one of which the certificate must be valid, or an empty list to accept any
     * @param commonNames the common names of which the certificate must have one, or an empty list to accept any
     */
    public record Trust(Path authorities, @Nullable Path revoked, List<String> hostNames, List<String> commonNames) {
        /** Creates the conditions, with copies of the lists. */
        public Trust {
            hostNames = List.copyOf(hostNames);
            commonNames = List.copyOf(commonNames);
        }
    }

    /** The PEM files of a certificate, followed by any intermediate certificates, and of its private key. */
    public record KeyFiles(Path certificate, Path key) {}

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if only one of {@code certificate} and {@code key} is given, or
     *     {@code protocols} is empty or has an unsupported version
     */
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

    /**
     * Returns options for mutual TLS, with which the other side must present a certificate that one of the CAs in
     * {@code authorities} has signed.
     */
    public static TlsOptions mutual(Path certificate, Path key, Path authorities) {
        return new TlsOptions(
                certificate, key, new Trust(authorities, null, List.of(), List.of()), PROTOCOLS, List.of(), null);
    }
}
