package io.mandate.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManagerFactory;

/**
 * As {@link Pem}, from files. Each method throws an {@link IllegalArgumentException} that names the file and its fault.
 * Thread-safe.
 */
public final class PemFiles {
    /** A list of some hundred thousand revoked certificates. */
    private static final int BYTES_MAX = 16 << 20;

    /** Makes something of a file's content, in which each character is one byte. */
    public interface Parser<T> {
        T parse(String content) throws GeneralSecurityException;
    }

    private PemFiles() {}

    /** See {@link Pem#keys}. */
    public static KeyManagerFactory keys(Path chain, Path key) {
        String certificates = content(chain);
        String privateKey = content(key);
        try {
            return Pem.keys(certificates, privateKey);
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new IllegalArgumentException(
                    "certificate " + chain + " with key " + key + " cannot be used: " + unusable.getMessage(),
                    unusable);
        }
    }

    /** Reads and parses a file. */
    public static <T> T read(Path file, Parser<T> parser) {
        String content = content(file);
        try {
            return parser.parse(content);
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new IllegalArgumentException(file + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    static String content(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IllegalArgumentException(
                        file + " has more than " + BYTES_MAX + " bytes: is it the right file?");
            }
            return new String(bytes, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException(file + " cannot be read: there is no such file", missing);
        } catch (AccessDeniedException denied) {
            throw new IllegalArgumentException(file + " cannot be read: permission denied", denied);
        } catch (IOException failed) {
            throw new IllegalArgumentException(file + " cannot be read: " + failed.getMessage(), failed);
        }
    }
}
