package io.mandate.server.tls;

import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import java.io.ByteArrayInputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Adds revocation lists and allowed names to the JVM's checks of a chain of certificates. Thread-safe. */
final class CertificateChecks extends X509ExtendedTrustManager {
    private final TlsOptions.Trust trust;
    private final X509ExtendedTrustManager authorities;
    private final List<CRL> revoked;

    /** @throws IllegalArgumentException if a file cannot be used */
    CertificateChecks(TlsOptions.Trust trust) {
        this.trust = trust;
        this.authorities = PemFiles.read(trust.authorities(), Pem::trust);
        this.revoked =
                trust.revoked() == null ? List.of() : PemFiles.readPemOrDer(trust.revoked(), CertificateChecks::lists);
    }

    static List<CRL> lists(String content) throws GeneralSecurityException {
        List<CRL> lists = List.copyOf(CertificateFactory.getInstance("X.509")
                .generateCRLs(new ByteArrayInputStream(content.getBytes(StandardCharsets.ISO_8859_1))));
        if (lists.isEmpty()) {
            throw new GeneralSecurityException("it has no list of revoked certificates");
        }
        return lists;
    }

    /**
     * Returns the chain together with its issuers among the trusted CAs, for the revocation check. A client need not
     * present a trusted intermediate CA, but that CA may be revoked too.
     */
    private List<X509Certificate> withTrustedIssuers(X509Certificate[] chain) {
        List<X509Certificate> all = new ArrayList<>(List.of(chain));
        for (int i = 0; i < all.size(); i++) {
            for (X509Certificate trusted : getAcceptedIssuers()) {
                if (trusted.getSubjectX500Principal().equals(all.get(i).getIssuerX500Principal())
                        && !all.contains(trusted)) {
                    all.add(trusted);
                }
            }
        }
        return all;
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate certificate : withTrustedIssuers(chain)) {
            if (revoked.stream().anyMatch(list -> list.isRevoked(certificate))) {
                throw new CertificateException(
                        "certificate " + certificate.getSerialNumber().toString(16) + " is revoked");
            }
        }
        if (!trust.hostNames().isEmpty()
                && trust.hostNames().stream().noneMatch(host -> CertificateNames.isValidFor(chain[0], host))) {
            throw new CertificateException("the certificate is valid for none of " + trust.hostNames());
        }
        if (!trust.commonNames().isEmpty() && !trust.commonNames().contains(CertificateNames.commonName(chain[0]))) {
            throw new CertificateException("the certificate's common name is none of " + trust.commonNames());
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        authorities.checkClientTrusted(chain, type, engine);
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        authorities.checkClientTrusted(chain, type, socket);
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        authorities.checkClientTrusted(chain, type);
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        authorities.checkServerTrusted(chain, type, engine);
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        authorities.checkServerTrusted(chain, type, socket);
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        authorities.checkServerTrusted(chain, type);
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
