package io.mandate.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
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

    /** What UTF-16 adds to a text in ASCII: zero bytes, and a byte order mark. */
    private static final String TRACES_OF_UTF_16 = "\\x00|\\xFF\\xFE|\\xFE\\xFF";

    /** Makes something of a file's content. */
    public interface Parser<T> {
        T parse(String content) throws GeneralSecurityException;
    }

    private PemFiles() {}

    /** See {@link Pem#keys}. */
    public static KeyManagerFactory keys(Path chain, Path key) {
        String certificates = text(chain, content(chain));
        String privateKey = text(key, content(key));
        try {
            return Pem.keys(certificates, privateKey);
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new IllegalArgumentException(
                    "certificate " + chain + " with key " + key + " cannot be used: " + unusable.getMessage(),
                    unusable);
        }
    }

    /** Reads and parses a text in PEM. */
    public static <T> T read(Path file, Parser<T> parser) {
        return parse(file, text(file, content(file)), parser);
    }

    /** Reads and parses a file that is in PEM or in DER. Of DER, each character is one byte. */
    public static <T> T readPemOrDer(Path file, Parser<T> parser) {
        String content = content(file);
        return parse(file, isDer(content) ? content : text(file, content), parser);
    }

    /** Reads and parses a file that is no text, such as a secret for HMAC. Each character is one byte. */
    public static <T> T readBytes(Path file, Parser<T> parser) {
        return parse(file, content(file), parser);
    }

    private static <T> T parse(Path file, String content, Parser<T> parser) {
        try {
            return parser.parse(content);
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new IllegalArgumentException(file + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /** A sequence of 128 bytes or more; no text has such a second byte after a digit. */
    private static boolean isDer(String content) {
        return content.length() > 1
                && content.charAt(0) == Der.SEQUENCE_TAG
                && content.charAt(1) > 0x80
                && content.charAt(1) <= 0x84;
    }

    private static String text(Path file, String content) {
        if (isDer(content)) {
            throw new IllegalArgumentException(file + " is binary (DER or PKCS #12), not PEM: convert it with"
                    + " 'openssl x509 -inform der', 'openssl pkey -inform der' or 'openssl pkcs12 -noenc'");
        }
        // PEM is read as UTF-8, without the traces of UTF-16. A bundle may be joined from files in both encodings, or
        // by
        // a single byte, which shifts all later pairs.
        String narrow = content.replaceAll(TRACES_OF_UTF_16, "");
        if (narrow.contains("-----BEGIN ") || content.indexOf('\0') < 0) {
            return decoded(narrow, StandardCharsets.UTF_8);
        }
        boolean isBigEndian = content.charAt(0) == 0 || content.charAt(0) == 0xFE;
        return decoded(content, isBigEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
    }

    private static String decoded(String content, Charset charset) {
        return new String(content.getBytes(StandardCharsets.ISO_8859_1), charset).replace("\uFEFF", "");
    }

    /** Each character is one byte. */
    static String content(Path file) {
        String content;
        try (InputStream in = Files.newInputStream(file)) {
            content = new String(in.readNBytes(BYTES_MAX + 1), StandardCharsets.ISO_8859_1);
        } catch (IOException failed) {
            throw new IllegalArgumentException(file + " cannot be read: " + reason(failed), failed);
        }
        if (content.length() > BYTES_MAX) {
            throw new IllegalArgumentException(
                    file + " has more than " + BYTES_MAX + " bytes: name a file of certificates or keys");
        }
        return content;
    }

    /** The JDK's message for the two most common failures is only the file's name. */
    private static String reason(IOException failed) {
        if (failed instanceof NoSuchFileException) {
            return "there is no such file";
        }
        return failed instanceof AccessDeniedException ? "permission denied" : String.valueOf(failed.getMessage());
    }
}
