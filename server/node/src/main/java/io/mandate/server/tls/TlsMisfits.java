package io.mandate.server.tls;

import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks TLS settings offline for mistakes that would keep a port from opening, or make the other side refuse the
 * handshake. It opens no connection and writes no file.
 */
public final class TlsMisfits {
    /** The {@code authType} that the JDK passes to a trust manager under TLS 1.3, which names no key exchange. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    private TlsMisfits() {}

    /**
     * Returns the first reason for which the port would not open, or empty if it would. The other methods must be given
     * only options that pass this check.
     *
     * @param port "client" or "peer"
     */
    public static Optional<String> ofOpening(String port, TlsOptions options) {
        try {
            if (options.certificate() != null) {
                // Only a self-signed certificate needs the directory and the hosts.
                new PortTls(port, options, Path.of(""), List.of()).close();
            }
            return Optional.empty();
        } catch (IOException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()));
        }
    }

    /** Reports a certificate that has expired or is not valid yet. */
    public static List<String> ofValidity(TlsOptions options) {
        Path file = options.certificate();
        if (file == null) {
            return List.of();
        }
        X509Certificate certificate = chain(file)[0];
        try {
            certificate.checkValidity();
            return List.of();
        } catch (CertificateException outside) {
            return List.of("the certificate " + file + " is valid from "
                    + certificate.getNotBefore().toInstant() + " to "
                    + certificate.getNotAfter().toInstant() + ": renew it, or set the clock");
        }
    }

    /** Reports each host of an https URL for which the certificate is not valid. */
    public static List<String> ofHosts(TlsOptions options, List<URI> urls) {
        Path file = options.certificate();
        return file == null
                ? List.of()
                : urls.stream()
                        .filter(url -> "https".equals(url.getScheme()))
                        .map(url -> UrlAuthority.of(url).host())
                        .distinct()
                        .filter(host -> !CertificateNames.isValidFor(chain(file)[0], host))
                        .map(host -> "the certificate " + file + " is not valid for the advertised host " + host
                                + ": issue one that has it among its alternative names")
                        .toList();
    }

    /**
     * Returns the reasons for which a member with the same CAs and revocation lists would refuse this node's
     * certificates.
     */
    public static List<String> amongMembers(TlsOptions options) {
        Path listening = options.certificate();
        TlsOptions.Trust trust = options.trust();
        if (listening == null || trust == null) {
            return List.of();
        }
        // The allowed names are not checked, because a member's list need not include its own name.
        CertificateChecks checks =
                new CertificateChecks(new TlsOptions.Trust(trust.authorities(), trust.revoked(), List.of(), List.of()));
        TlsOptions.KeyFiles own = options.connecting();
        Path connecting = own == null ? listening : own.certificate();
        List<String> misfits = new ArrayList<>();
        try {
            checks.checkServerTrusted(chain(listening), ANY_EXCHANGE);
        } catch (CertificateException refused) {
            misfits.add(refusal(listening, trust, refused));
        }
        try {
            checks.checkClientTrusted(chain(connecting), ANY_EXCHANGE);
        } catch (CertificateException refused) {
            misfits.add(refusal(connecting, trust, refused));
        }
        return misfits.stream().distinct().toList();
    }

    private static String refusal(Path certificate, TlsOptions.Trust trust, CertificateException refused) {
        Throwable reason = refused.getCause() == null ? refused : refused.getCause();
        return "members that trust " + trust.authorities() + " would refuse the certificate " + certificate + " ("
                + reason.getMessage() + "): have that CA issue one for servers and clients";
    }

    private static X509Certificate[] chain(Path file) {
        return PemFiles.read(file, Pem::certificates).toArray(X509Certificate[]::new);
    }
}
