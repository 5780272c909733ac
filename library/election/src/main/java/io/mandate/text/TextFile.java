package io.mandate.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * A text in UTF-8 or UTF-16, with or without a byte order mark. Other encodings cannot be told apart, so they are not
 * guessed. Each method throws an {@link IllegalArgumentException} that names the file and its fault. Immutable.
 */
public final class TextFile {
    /** The character that {@link #lenientText} substitutes for bytes that are invalid in the text's encoding. */
    public static final char UNREADABLE = '\uFFFD';

    private final String origin;
    private final byte[] bytes;
    private final Charset charset;

    private TextFile(String origin, byte[] bytes) {
        this.origin = origin;
        this.bytes = bytes;
        this.charset = charsetOf(bytes);
    }

    /** Reads a file of at most {@code bytesMax} bytes. */
    public static TextFile read(Path file, int bytesMax) {
        return new TextFile(file.toString(), bytes(file, bytesMax));
    }

    /**
     * Returns a text for bytes that are not from a file.
     *
     * @param origin its name in messages, such as "standard input"
     */
    public static TextFile of(String origin, byte[] bytes) {
        return new TextFile(origin, bytes.clone());
    }

    /** Reads the bytes of a file that need not be text. The file may have at most {@code bytesMax} bytes. */
    public static byte[] bytes(Path file, int bytesMax) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(bytesMax + 1);
            if (bytes.length > bytesMax) {
                throw new IllegalArgumentException(
                        file + " has more than " + bytesMax + " bytes: is it the right file?");
            }
            return bytes;
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException(file + " cannot be read: there is no such file", missing);
        } catch (AccessDeniedException denied) {
            throw new IllegalArgumentException(file + " cannot be read: permission denied", denied);
        } catch (IOException failed) {
            throw new IllegalArgumentException(file + " cannot be read: " + failed.getMessage(), failed);
        }
    }

    /**
     * Detects the encoding from the first two bytes. Without a byte order mark, UTF-16 is recognised by the zero byte
     * that a first ASCII character has (YAML 1.2, §5.2).
     */
    private static Charset charsetOf(byte[] bytes) {
        if (bytes.length < 2) {
            return UTF_8;
        }
        int first = bytes[0] & 0xFF;
        int second = bytes[1] & 0xFF;
        if ((first == 0xFE && second == 0xFF) || (first == 0 && second != 0)) {
            return UTF_16BE;
        }
        return (first == 0xFF && second == 0xFE) || (first != 0 && second == 0) ? UTF_16LE : UTF_8;
    }

    /**
     * Returns the text without its byte order mark. Throws if it has a NUL, or bytes that are invalid in its encoding.
     */
    public String text() {
        String text = lenientText();
        requireReadable(Long.MAX_VALUE);
        return text;
    }

    /**
     * Returns the lines without their terminators. Unlike {@link #text}, this allows NUL characters in UTF-8, because
     * some secrets have them.
     */
    public List<String> lines() {
        String text = charset.equals(UTF_8) ? decoded() : lenientText();
        requireReadable(Long.MAX_VALUE);
        return text.lines().toList();
    }

    /**
     * Returns the first line, such as a password, without its terminator but with any blanks. The rest of the file may
     * have any bytes.
     */
    public String firstLine() {
        String line = withoutZeros(decoded().lines().findFirst().orElse(""));
        requireReadable(1);
        return line;
    }

    /**
     * As {@link #text}, but replaces invalid bytes with {@link #UNREADABLE}. This is for file formats whose comments
     * may be in any encoding.
     */
    public String lenientText() {
        return withoutZeros(decoded());
    }

    private String decoded() {
        String text = new String(bytes, charset);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Throws if the text has bytes that are invalid in its encoding, unless they come after line {@code lastLine}. */
    private void requireReadable(long lastLine) {
        CharBuffer readable = CharBuffer.allocate(bytes.length);
        if (charset.newDecoder().decode(ByteBuffer.wrap(bytes), readable, true).isError()) {
            long line = (readable.flip().toString() + UNREADABLE).lines().count();
            if (line <= lastLine) {
                throw unreadableIn(line);
            }
        }
    }

    private String withoutZeros(String text) {
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    origin + " has zero bytes, so it is no text in UTF-8 or UTF-16: save it as UTF-8");
        }
        return text;
    }

    /** Returns the exception that reports an {@link #UNREADABLE} character in a line. Lines are counted from 1. */
    public IllegalArgumentException unreadableIn(long line) {
        return new IllegalArgumentException(origin + ", line " + line + ", has bytes that are not " + charset
                + ", perhaps Latin-1 or Windows-1252: save it as UTF-8");
    }
}
