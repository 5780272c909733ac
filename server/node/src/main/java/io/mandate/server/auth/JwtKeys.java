package io.mandate.server.auth;

import io.mandate.keyspace.api.AuthState;
import io.mandate.server.files.PrivateFiles;
import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import io.mandate.tls.PrivateKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * Signs and verifies JSON web tokens with etcd's claims: {@code username}, {@code revision} and {@code exp}.
 * Thread-safe.
 */
final class JwtKeys {
    private static final Pattern METHOD = Pattern.compile("[HRPE]S(256|384|512)|EdDSA");
    private static final Pattern PUBLIC_KEY = Pattern.compile("-----BEGIN PUBLIC KEY-----([^-]*)-----END");

    private final String method;
    private final @Nullable Key signing;
    private final Key verifying;

    /** @throws IllegalArgumentException if the keys cannot be read, do not suit the method, or are no pair */
    JwtKeys(AuthOptions.Jwt options) {
        this.method = options.method();
        if (!METHOD.matcher(method).matches()) {
            throw new IllegalArgumentException(
                    "sign-method '" + method + "' is unknown: use EdDSA, or RS, PS, ES or HS with 256, 384 or 512");
        }
        boolean symmetric = method.startsWith("HS");
        Path privateKey = options.privateKey();
        Optional.ofNullable(privateKey).ifPresent(PrivateFiles::checkKey);
        Path publicFile = symmetric ? null : options.publicKey();
        PublicKey known =
                publicFile == null ? null : PemFiles.read(publicFile, text -> publicKey(text, options.method()));
        this.signing = privateKey == null
                ? null
                : symmetric
                        ? PemFiles.readBytes(
                                privateKey, bytes -> new HmacKey(bytes.getBytes(StandardCharsets.ISO_8859_1)))
                        : PemFiles.read(
                                privateKey,
                                text -> known == null ? PrivateKeys.parse(text) : PrivateKeys.parseFor(known, text));
        if (symmetric && signing != null) {
            this.verifying = signing;
        } else if (known != null) {
            this.verifying = known;
        } else if (signing instanceof PrivateKey own && privateKey != null) {
            this.verifying = PemFiles.read(privateKey, text -> publicKeyOf(own));
        } else {
            throw new IllegalArgumentException(
                    "sign-method " + method + " needs " + (symmetric ? "priv-key" : "priv-key or pub-key"));
        }
        if (signing != null && verify(sign("probe", 1, 0)).isEmpty()) {
            throw new IllegalArgumentException(options.publicKey() + " is not the public key of " + privateKey);
        }
    }

    private static PublicKey publicKey(String text, String method) throws GeneralSecurityException {
        Matcher block = PUBLIC_KEY.matcher(text);
        if (!block.find()) {
            return Pem.certificates(text).get(0).getPublicKey();
        }
        String algorithm = switch (method.substring(0, 2)) {
            case "RS", "PS" -> "RSA";
            case "ES" -> "EC";
            default -> method;
        };
        return KeyFactory.getInstance(algorithm)
                .generatePublic(new X509EncodedKeySpec(Base64.getMimeDecoder().decode(block.group(1))));
    }

    /** Derives the public key from a private key. It uses Bouncy Castle, because the JDK has no API for that. */
    private static PublicKey publicKeyOf(PrivateKey key) throws GeneralSecurityException {
        try {
            AsymmetricKeyParameter derived = switch (PrivateKeyFactory.createKey(key.getEncoded())) {
                case RSAPrivateCrtKeyParameters rsa ->
                    new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
                case ECPrivateKeyParameters curve ->
                    new ECPublicKeyParameters(
                            curve.getParameters().getG().multiply(curve.getD()), curve.getParameters());
                case Ed25519PrivateKeyParameters edwards -> edwards.generatePublicKey();
                default -> throw new GeneralSecurityException("its public key cannot be derived: add pub-key");
            };
            return KeyFactory.getInstance(key.getAlgorithm())
                    .generatePublic(
                            new X509EncodedKeySpec(SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(derived)
                                    .getEncoded()));
        } catch (IOException damaged) {
            throw new GeneralSecurityException("the private key is damaged: " + damaged.getMessage(), damaged);
        }
    }

    boolean canSign() {
        return signing != null;
    }

    String sign(String user, long revision, long expiryMillis) {
        JwtClaims claims = new JwtClaims();
        claims.setClaim("username", user);
        claims.setClaim("revision", revision);
        claims.setExpirationTime(NumericDate.fromMilliseconds(expiryMillis + 999));
        JsonWebSignature signature = new JsonWebSignature();
        signature.setAlgorithmHeaderValue(method);
        signature.setHeader("typ", "JWT");
        signature.setPayload(claims.toJson());
        signature.setKey(signing);
        try {
            return signature.getCompactSerialization();
        } catch (JoseException unsuitable) {
            throw new IllegalArgumentException(
                    "priv-key cannot sign by " + method + ": " + unsuitable.getMessage(), unsuitable);
        }
    }

    /** Accepts only the node's own method, whichever the token names (RFC 8725 §3.1). The caller checks the expiry. */
    Optional<Tokens.Token> verify(String token) {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setAlgorithmConstraints(new AlgorithmConstraints(AlgorithmConstraints.ConstraintType.PERMIT, method));
        signature.setKey(verifying);
        try {
            signature.setCompactSerialization(token);
            JwtClaims claims = JwtClaims.parse(signature.getPayload()); // throws unless the signature is right
            String user = claims.getStringClaimValue("username");
            Long revision = claims.getClaimValue("revision", Long.class);
            NumericDate expiry = claims.getExpirationTime();
            return user == null || revision == null || expiry == null
                    ? Optional.empty()
                    : Optional.of(
                            new Tokens.Token(user, AuthState.versionOf(revision, true), expiry.getValueInMillis()));
        } catch (JoseException | InvalidJwtException | MalformedClaimException | RuntimeException forged) {
            return Optional.empty();
        }
    }
}
