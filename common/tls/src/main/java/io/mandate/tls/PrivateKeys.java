package io.mandate.tls;

import static io.mandate.tls.Der.next;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.InvalidParameterSpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses private keys in PEM. The JVM reads only PKCS #8 (RFC 5208), so this class also converts PKCS #1 (RFC 8017) and
 * SEC 1 (RFC 5915), which the tools that set up clusters write.
 *
 * <p>No library call replaces this class. The JDK's {@code PEMDecoder} is a preview API in Java 25. Bouncy Castle's
 * {@code PEMParser} needs three jars of 9.5 MB in each client of etcd or Kubernetes. Netty reads the two older forms
 * only through Bouncy Castle.
 */
public final class PrivateKeys {
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");

    /** The tag of the field {@code parameters [0]} (RFC 5915, section 3). */
    private static final byte CURVE_TAG = (byte) 0xa0;

    private static final byte OID_TAG = 0x06;

    /** The index of the curve's order among the explicit parameters of an EC key (SEC 1, section C.2). */
    private static final int ORDER_FIELD = 4;

    private PrivateKeys() {}

    /** Parses the first unencrypted private key in a text. */
    public static PrivateKey parse(String pem) throws GeneralSecurityException {
        return parse(pem, null);
    }

    /** As {@link #parse(String)}, but an EC key that names no curve gets the curve of the given public key. */
    public static PrivateKey parseFor(PublicKey known, String pem) throws GeneralSecurityException {
        return parse(pem, known instanceof ECPublicKey point ? point.getParams() : null);
    }

    static PrivateKey parse(String pem, @Nullable ECParameterSpec certified) throws GeneralSecurityException {
        Matcher block = PEM.matcher(pem);
        if (!block.find()) {
            if (pem.contains("PRIVATE KEY-") && !pem.contains("ENCRYPTED") && !pem.contains("OPENSSH")) {
                throw new GeneralSecurityException("the private key is cut off, damaged, or not for RSA, EC or EdDSA:"
                        + " it needs its lines BEGIN and END, and only Base64 between them");
            }
            throw new GeneralSecurityException("the text has no unencrypted private key in PEM, which begins with"
                    + " '-----BEGIN PRIVATE KEY-----', 'RSA PRIVATE KEY' or 'EC PRIVATE KEY'; if the key has a"
                    + " password, remove it with 'openssl pkey -in KEY -out NEW_KEY'");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            return switch (block.group(1)) {
                case "RSA " -> rsa(der);
                case "EC " -> ellipticCurve(der, certified);
                default -> pkcs8(der);
            };
        } catch (BufferUnderflowException cut) {
            throw new GeneralSecurityException("the private key is incomplete: copy it again", cut);
        } catch (IllegalArgumentException | ArithmeticException damaged) {
            throw new GeneralSecurityException("the private key is damaged: " + damaged.getMessage(), damaged);
        }
    }

    private static PrivateKey pkcs8(byte[] der) throws GeneralSecurityException {
        for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
            } catch (GeneralSecurityException otherAlgorithm) {
                // Try the next algorithm: the JVM offers no other way to find out which one the key has.
            }
        }
        throw new GeneralSecurityException("the private key is damaged, or not for RSA, EdDSA, or EC on a named curve");
    }

    private static PrivateKey rsa(byte[] der) throws GeneralSecurityException {
        ByteBuffer key = ByteBuffer.wrap(next(ByteBuffer.wrap(der)));
        next(key); // The version.
        return KeyFactory.getInstance("RSA")
                .generatePrivate(new RSAPrivateCrtKeySpec(
                        integer(key),
                        integer(key),
                        integer(key),
                        integer(key),
                        integer(key),
                        integer(key),
                        integer(key),
                        integer(key)));
    }

    private static PrivateKey ellipticCurve(byte[] der, @Nullable ECParameterSpec certified)
            throws GeneralSecurityException {
        ByteBuffer key = ByteBuffer.wrap(next(ByteBuffer.wrap(der)));
        next(key); // The version.
        byte[] secret = next(key);
        return KeyFactory.getInstance("EC")
                .generatePrivate(new ECPrivateKeySpec(new BigInteger(1, secret), curve(key, certified)));
    }

    /**
     * Reads the curve that follows the secret in an EC key, as an OID or as explicit parameters. If the key has none,
     * returns {@code certified}, the curve of the public key.
     */
    private static ECParameterSpec curve(ByteBuffer key, @Nullable ECParameterSpec certified)
            throws GeneralSecurityException {
        byte[] parameters = key.hasRemaining() && key.get(key.position()) == CURVE_TAG ? next(key) : new byte[0];
        try {
            if (parameters.length == 0) {
                if (certified == null) {
                    throw new InvalidParameterSpecException("the key names none, and has no public EC key beside it");
                }
                return certified;
            }
            if (parameters[0] != OID_TAG) {
                return spelledOut(Der.fields(parameters));
            }
            AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
            curve.init(parameters);
            return curve.getParameterSpec(ECParameterSpec.class);
        } catch (IOException | InvalidParameterSpecException unknown) {
            throw new GeneralSecurityException(
                    "the curve of the EC private key is unknown (" + unknown.getMessage()
                            + "): use a key on P-256, P-384 or P-521",
                    unknown);
        }
    }

    /**
     * Finds the named curve that explicit parameters describe. The JDK cannot read such parameters, but the curve's
     * order, which is one of them, identifies the curve.
     */
    private static ECParameterSpec spelledOut(List<byte[]> parameters) throws GeneralSecurityException {
        for (String name : List.of("secp256r1", "secp384r1", "secp521r1")) {
            ECParameterSpec curve = named(name);
            if (parameters.size() > ORDER_FIELD
                    && curve.getOrder().equals(integer(ByteBuffer.wrap(parameters.get(ORDER_FIELD))))) {
                return curve;
            }
        }
        throw new InvalidParameterSpecException("it has explicit parameters of another curve");
    }

    private static ECParameterSpec named(String name) throws GeneralSecurityException {
        AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
        curve.init(new ECGenParameterSpec(name));
        return curve.getParameterSpec(ECParameterSpec.class);
    }

    private static BigInteger integer(ByteBuffer der) {
        return new BigInteger(next(der));
    }
}
