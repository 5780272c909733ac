package io.mandate.server.auth;

import io.mandate.keyspace.api.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.jspecify.annotations.Nullable;

/**
 * Hashes of passwords, by bcrypt. Each call computes for about a tenth of a second at the default cost. Thread-safe.
 */
public record Passwords(int cost) {
    /** The maximum length of a password in bytes. bcrypt would ignore any further bytes. */
    public static final int BYTES_MAX = 72;

    private static final int SALT_BYTES = 16;

    /** The hash of a password of up to {@link #BYTES_MAX} bytes in UTF-8. */
    public Bytes hash(String password) {
        return Bytes.utf8(
                OpenBSDBCrypt.generate("2a", password.getBytes(StandardCharsets.UTF_8), random(SALT_BYTES), cost));
    }

    /**
     * Whether a password matches a hash. If the hash is null, it takes just as long and returns false, so that the
     * duration does not reveal whether a user exists.
     */
    public boolean matches(String password, @Nullable Bytes hash) {
        if (hash == null) {
            hash(password);
            return false;
        }
        try {
            return OpenBSDBCrypt.checkPassword(hash.toString(), password.getBytes(StandardCharsets.UTF_8));
        } catch (RuntimeException noHashOfBcrypt) {
            return false; // root can set any bytes as the hash
        }
    }

    static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }
}
