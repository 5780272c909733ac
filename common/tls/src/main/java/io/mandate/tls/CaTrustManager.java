package io.mandate.tls;

import io.mandate.tls.CaConstraints.Usage;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A trust manager that accepts the same certificate chains as Go, and therefore as etcd. It delegates to the JVM's
 * trust manager, with three corrections. A CA is trusted only during its validity period and within
 * {@linkplain CaConstraints its constraints}. The key usage of the peer's certificate is ignored, though its extended
 * key usage is checked. A host name may contain an underscore. Thread-safe.
 */
final class CaTrustManager extends X509ExtendedTrustManager {
    static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}|.*:.*");

    private interface Check {
        void run(X509ExtendedTrustManager jvm, X509Certificate[] chain) throws CertificateException;
    }

    private record Current(List<X509Certificate> valid, X509ExtendedTrustManager jvm) {}

    private final List<X509Certificate> all;
    private final InstantSource clock;
    private volatile Current current;

    CaTrustManager(List<X509Certificate> all, InstantSource clock) throws GeneralSecurityException {
        this.all = List.copyOf(all);
        this.clock = clock;
        this.current = trusting(this.all);
        for (X509Certificate ca : all) {
            if (ca instanceof NamelessCertificate nameless) {
                NamelessInHandshakes.allow(nameless);
            }
        }
    }

    private static Current trusting(List<X509Certificate> valid) throws GeneralSecurityException {
        KeyStore store = Pem.emptyStore();
        for (X509Certificate certificate : valid) {
            store.setCertificateEntry("ca-" + store.size(), certificate);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return new Current(valid, (X509ExtendedTrustManager) trust.getTrustManagers()[0]);
    }

    private void check(X509Certificate[] chain, Usage usage, @Nullable String host, Check check)
            throws CertificateException {
        if (chain.length == 0) {
            throw new CertificateException("no certificate was presented");
        }
        Instant now = clock.instant();
        List<X509Certificate> valid =
                all.stream().filter(ca -> isValid(ca, now)).toList();
        X509Certificate[] judged = chain.clone();
        judged[0] = new AnyKeyUsage(chain[0]);
        try {
            if (valid.isEmpty()) {
                throw new CertificateException("no trusted CA is valid now");
            }
            Current used = current;
            if (!used.valid().equals(valid)) {
                used = trusting(valid);
                current = used;
            }
            check.run(used.jvm(), judged);
            CaConstraints.check(valid, List.of(chain), usage, host);
        } catch (GeneralSecurityException refused) {
            throw explained(refused, chain, now);
        }
    }

    private static boolean isValid(X509Certificate ca, Instant now) {
        return !now.isBefore(ca.getNotBefore().toInstant())
                && !now.isAfter(ca.getNotAfter().toInstant());
    }

    /** Names an expired CA in the failure, because the JVM reports only that it found no certification path. */
    private CertificateException explained(GeneralSecurityException refused, X509Certificate[] chain, Instant now) {
        for (X509Certificate ca : all) {
            if (!isValid(ca, now)
                    && Arrays.stream(chain)
                            .anyMatch(link -> link.getIssuerX500Principal().equals(ca.getSubjectX500Principal()))) {
                return new CertificateException(
                        "the CA '" + ca.getSubjectX500Principal() + "' has expired or is not yet valid ("
                                + ca.getNotBefore().toInstant() + " to "
                                + ca.getNotAfter().toInstant()
                                + "): renew it; " + refused.getMessage(),
                        refused);
            }
        }
        return refused instanceof CertificateException same ? same : new CertificateException(refused);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain, Usage.CLIENT, null, (jvm, judged) -> jvm.checkClientTrusted(judged, type, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain, Usage.CLIENT, null, (jvm, judged) -> jvm.checkClientTrusted(judged, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, Usage.CLIENT, null, (jvm, judged) -> jvm.checkClientTrusted(judged, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkServer(
                chain,
                type,
                engine.getHandshakeSession(),
                (jvm, judged) -> jvm.checkServerTrusted(judged, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkServer(
                chain,
                type,
                socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null,
                (jvm, judged) -> jvm.checkServerTrusted(judged, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, Usage.SERVER, null, (jvm, judged) -> jvm.checkServerTrusted(judged, type));
    }

    private void checkServer(X509Certificate[] chain, String type, @Nullable SSLSession handshake, Check withUsualHost)
            throws CertificateException {
        Optional<UnusualHost> host = chain.length == 0 ? Optional.empty() : UnusualHost.of(handshake, chain[0]);
        if (host.isPresent()) {
            checkServerTrusted(chain, type);
            host.get().requireIn(chain[0]);
        } else {
            String peer = handshake == null ? null : handshake.getPeerHost();
            check(chain, Usage.SERVER, peer == null || ADDRESS.matcher(peer).matches() ? null : peer, withUsualHost);
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return all.toArray(X509Certificate[]::new);
    }

    /** Hides a certificate's key usage extension and the older Netscape certificate type from the JVM's checks. */
    private static final class AnyKeyUsage extends ForwardingCertificate {
        private static final String NETSCAPE_TYPE = "2.16.840.1.113730.1.1";

        AnyKeyUsage(X509Certificate certificate) {
            super(certificate);
        }

        @Override
        public boolean @Nullable [] getKeyUsage() {
            return null;
        }

        @Override
        public byte @Nullable [] getExtensionValue(String oid) {
            return oid.equals(NETSCAPE_TYPE) ? null : super.getExtensionValue(oid);
        }
    }
}
