package io.mandate.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Creates the JVM's key managers and trust managers from PEM texts (RFC 7468). Thread-safe. */
public final class Pem {
    private static final char[] NO_PASSWORD = new char[0];

    private Pem() {}

    /** The certificates in a text, in their order: one or more. A block that cannot be read is refused. */
    public static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
        return CertificateBlocks.parse(text);
    }

    /**
     * Returns the key managers that present a certificate chain, which begins with the certificate of the key.
     *
     * @throws GeneralSecurityException if a text cannot be parsed, or the key does not belong to the first certificate
     */
    public static KeyManagerFactory keys(String chain, String key) throws GeneralSecurityException {
        List<X509Certificate> certificates = certificates(chain);
        PrivateKey parsed = PrivateKeys.parseFor(certificates.getFirst().getPublicKey(), key);
        if (!arePair(parsed, certificates.getFirst().getPublicKey())) {
            throw new GeneralSecurityException("the private key is not that of the first certificate:"
                    + " use the matching key, and put its certificate first in the chain");
        }
        KeyStore store = emptyStore();
        store.setKeyEntry("own", parsed, NO_PASSWORD, certificates.toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, NO_PASSWORD);
        return keys;
    }

    private static boolean arePair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        byte[] message = certified.getEncoded();
        byte[] signed;
        try {
            signature.initSign(key);
            signature.update(message);
            signed = signature.sign();
        } catch (RuntimeException damaged) { // the JDK computes with whatever numbers a key has
            throw new GeneralSecurityException("the private key is damaged, and cannot sign: " + damaged, damaged);
        }
        try {
            signature.initVerify(certified);
            signature.update(message);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException otherKindOfKey) {
            return false;
        }
    }

    /** Returns a trust manager that trusts only the CAs in a PEM text, and only while they are valid. */
    public static X509ExtendedTrustManager trust(String caCertificates) throws GeneralSecurityException {
        return new CaTrustManager(certificates(caCertificates), InstantSource.system());
    }

    /**
     * Returns an empty key store for use in memory. It is JKS, because PKCS #12 would spend a long time deriving a key
     * from the empty password, for no benefit.
     */
    static KeyStore emptyStore() throws GeneralSecurityException {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            return store;
        } catch (IOException impossible) {
            throw new AssertionError("nothing is read", impossible);
        }
    }
}
