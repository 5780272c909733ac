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
    /** The largest file that is read. It is enough for a revocation list with some hundred thousand certificates. */
    private static final int BYTES_MAX = 16 << 20;

    /** What UTF-16 adds to a text in ASCII: zero bytes, and a byte order mark. */
    private static final String TRACES_OF_UTF_16 = "\\x00|\\xFF\\xFE|\\xFE\\xFF";

    /** Parses the content of a file. */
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

    /** Reads and parses a file in PEM or DER. For DER, the parser gets one character per byte. */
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

    /**
     * Whether the content begins like a DER sequence of 128 bytes or more. The tag of a sequence is the digit 0 in
     * ASCII, but no text continues with such a length byte.
     */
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
        // Read PEM as UTF-8, after removing the zero bytes and byte order marks of UTF-16. Decoding it as UTF-16 could
        // fail: a bundle may join files in both encodings, or have a single byte between them that shifts all later
        // pairs.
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

    /** Reads a file into a string with one character per byte. */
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

    /**
     * Describes a failure to read a file. For the two most common failures, the JDK's message is only the file's name.
     */
    private static String reason(IOException failed) {
        if (failed instanceof NoSuchFileException) {
            return "there is no such file";
        }
        return failed instanceof AccessDeniedException ? "permission denied" : String.valueOf(failed.getMessage());
    }
}
