package io.mandate.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A security provider that lets the JDK's TLS handshake parse a trusted {@link NamelessCertificate}, whose issuer or
 * subject is empty. The handshake uses the JVM's first X.509 {@link CertificateFactory}, so this provider installs
 * itself in first place, but only once such a certificate is trusted. All other certificates are parsed as before.
 * Thread-safe.
 */
final class NamelessInHandshakes extends Provider {
    private static final String NAME = "MandateNamelessCertificates";
    private static final String X509 = "X.509";

    /** How many trusted certificates are kept. The oldest are dropped, because daily renewals would accumulate. */
    private static final int KNOWN_MAX = 256;

    private static volatile List<NamelessCertificate> known = List.of();

    private NamelessInHandshakes(CertificateFactory jvm) {
        super(NAME, "1", "The JVM's factory of certificates, and trusted certificates with an empty name");
        putService(new Service(this, "CertificateFactory", X509, Factory.class.getName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) {
                return new Factory(jvm);
            }
        });
    }

    static synchronized void allow(NamelessCertificate certificate) throws CertificateException {
        known = Stream.concat(Stream.of(certificate), known.stream())
                .distinct()
                .limit(KNOWN_MAX)
                .toList();
        if (Security.getProvider(NAME) == null) {
            Security.insertProviderAt(new NamelessInHandshakes(CertificateFactory.getInstance(X509)), 1);
        }
    }

    private static final class Factory extends CertificateFactorySpi {
        private final CertificateFactory jvm;

        Factory(CertificateFactory jvm) {
            this.jvm = jvm;
        }

        @Override
        public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
            if (!(in instanceof ByteArrayInputStream bytes)) {
                return jvm.generateCertificate(in);
            }
            bytes.mark(0);
            try {
                return jvm.generateCertificate(bytes);
            } catch (CertificateException refused) {
                bytes.reset();
                byte[] der = bytes.readAllBytes();
                return known.stream()
                        .filter(certificate -> Arrays.equals(certificate.getEncoded(), der))
                        .findFirst()
                        .orElseThrow(() -> refused);
            }
        }

        @Override
        public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
                throws CertificateException {
            return jvm.generateCertificates(in);
        }

        @Override
        public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
            return jvm.generateCertPath(in);
        }

        @Override
        public CertPath engineGenerateCertPath(InputStream in, String encoding) throws CertificateException {
            return jvm.generateCertPath(in, encoding);
        }

        @Override
        public CertPath engineGenerateCertPath(List<? extends Certificate> certificates) throws CertificateException {
            return jvm.generateCertPath(certificates);
        }

        @Override
        public Iterator<String> engineGetCertPathEncodings() {
            return jvm.getCertPathEncodings();
        }

        @Override
        public CRL engineGenerateCRL(InputStream in) throws CRLException {
            return jvm.generateCRL(in);
        }

        @Override
        public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
            return jvm.generateCRLs(in);
        }
    }
}
