package io.mandate.tls;

import java.io.ByteArrayInputStream;
import java.nio.BufferUnderflowException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate with an empty issuer or subject, which cert-manager's self-signed issuer creates by default. Go parses
 * such a certificate but the JDK refuses it, so this class wraps a copy with placeholder names and returns the original
 * encoding. The certificate can be presented and trusted directly, but cannot be verified through a CA. Immutable.
 */
final class NamelessCertificate extends ForwardingCertificate {
    private static final byte[] NO_NAME = new X500Principal("").getEncoded();
    private static final byte[] STAND_IN = new X500Principal("OU=nameless").getEncoded();

    private final byte[] encoded;

    private NamelessCertificate(X509Certificate named, byte[] encoded) {
        super(named);
        this.encoded = encoded;
    }

    /** Parses any certificate, and wraps it in this class only if its issuer or subject is empty. */
    static X509Certificate parse(byte[] der) throws CertificateException {
        try {
            return parseStrictly(der);
        } catch (CertificateException refused) {
            try {
                return new NamelessCertificate(parseStrictly(withNames(der)), der.clone());
            } catch (CertificateException | BufferUnderflowException otherFault) {
                throw refused;
            }
        }
    }

    private static X509Certificate parseStrictly(byte[] der) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }

    /**
     * Returns a copy of the certificate with a placeholder in place of each empty name. Every empty sequence among the
     * signed fields is replaced, because only issuer and subject can be one (RFC 5280 §4.1).
     */
    private static byte[] withNames(byte[] der) throws CertificateException {
        List<byte[]> parts = Der.fields(der);
        List<byte[]> signed = parts.isEmpty() ? List.of() : Der.fields(parts.getFirst());
        if (signed.stream().noneMatch(field -> Arrays.equals(field, NO_NAME))) {
            throw new CertificateException("no name is empty");
        }
        signed.replaceAll(field -> Arrays.equals(field, NO_NAME) ? STAND_IN : field);
        parts.set(0, Der.sequence(signed));
        return Der.sequence(parts);
    }

    @Override
    public byte[] getEncoded() {
        return encoded.clone();
    }

    @Override
    public byte[] getTBSCertificate() {
        return Der.fields(encoded).getFirst();
    }

    @Override
    public Principal getIssuerDN() {
        return getIssuerX500Principal();
    }

    @Override
    public Principal getSubjectDN() {
        return getSubjectX500Principal();
    }

    @Override
    public void verify(PublicKey key) throws SignatureException {
        throw new SignatureException("a certificate with an empty name is trusted only as itself");
    }

    @Override
    public void verify(PublicKey key, String provider) throws SignatureException {
        verify(key);
    }
}
