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
    /** The largest file that is read. It is enough for a revocation list with some hundred thousand certificates. */
    private static final int BYTES_MAX = 16 << 20;

    /** A dash of a line BEGIN or END in UTF-16 of either byte order. The parsers would skip its block as a comment. */
    private static final String WIDE_DASH = "\0-\0";

    /** Parses the content of a file. */
    public interface Parser<T> {
        T parse(String content) throws GeneralSecurityException;
    }

    private PemFiles() {}

    /** See {@link Pem#keys}. */
    public static KeyManagerFactory keys(Path chain, Path key) {
        String certificates = text(chain.toString(), content(chain));
        String privateKey = text(key.toString(), content(key));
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
        return parse(file, text(file.toString(), content(file)), parser);
    }

    /** Reads and parses a file in PEM or DER. For DER, the parser gets one character per byte. */
    public static <T> T readPemOrDer(Path file, Parser<T> parser) {
        String content = content(file);
        return parse(file, isDer(content) ? content : text(file.toString(), content), parser);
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

    /**
     * Decodes bytes that are not from a file as {@link #read} decodes a file.
     *
     * @param origin their name in messages
     */
    public static String decode(String origin, byte[] bytes) {
        return text(origin, new String(bytes, StandardCharsets.ISO_8859_1));
    }

    /**
     * The blocks of PEM are ASCII, and the comments between them may be in any encoding (RFC 7468, section 2). A bundle
     * that was joined from files of Windows' Notepad has a byte order mark before each of them.
     */
    private static String text(String origin, String content) {
        if (isDer(content)) {
            throw new IllegalArgumentException(origin + " is binary (DER or PKCS #12), not PEM: convert it with"
                    + " 'openssl x509 -inform der', 'openssl pkey -inform der' or 'openssl pkcs12 -noenc'");
        }
        if (content.contains(WIDE_DASH)) {
            throw new IllegalArgumentException(origin + " is in UTF-16, wholly or in part: save it as UTF-8");
        }
        return new String(content.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).replace("\uFEFF", "");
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
