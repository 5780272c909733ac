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

/**
 * A text in UTF-8 or UTF-16, with or without a byte order mark. Other encodings cannot be told apart, so they are not
 * guessed. Each method throws an {@link IllegalArgumentException} that names the file and its fault. Immutable.
 */
public final class TextFile {
    /** Stands in {@link #lenientText} for bytes that are no character. */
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
     * A text that is not from a file.
     *
     * @param origin its name in messages, such as "standard input"
     */
    public static TextFile of(String origin, byte[] bytes) {
        return new TextFile(origin, bytes.clone());
    }

    /** The content of a file that need not be text. */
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

    /** Without a byte order mark, UTF-16 shows in the zero byte of a first character from ASCII (YAML 1.2, §5.2). */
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

    /** The text without its byte order mark. Bytes that are no character are refused. */
    public String text() {
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        boolean failed = charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes), decoded, true)
                .isError();
        if (failed) {
            throw unreadableIn(decoded.flip().chars().filter(c -> c == '\n').count() + 1);
        }
        return lenientText();
    }

    /** The first line without its end, such as a password. What follows may be in any encoding. */
    public String firstLine() {
        String line = lenientText().lines().findFirst().orElse("");
        if (line.indexOf(UNREADABLE) >= 0) {
            throw unreadableIn(1);
        }
        return line;
    }

    /** As {@link #text}, with {@link #UNREADABLE} for such bytes: for formats whose comments may be in any encoding. */
    public String lenientText() {
        String text = new String(bytes, charset);
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    origin + " has zero bytes, so it is no text in UTF-8 or UTF-16: save it as UTF-8");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** The refusal of an {@link #UNREADABLE} character in a line, counted from 1. */
    public IllegalArgumentException unreadableIn(long line) {
        return new IllegalArgumentException(origin + ", line " + line + ", has bytes that are not " + charset
                + ", perhaps Latin-1 or Windows-1252: save it as UTF-8");
    }
}
