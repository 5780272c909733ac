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
        String text = lenientText();
        requireReadable(Long.MAX_VALUE);
        return text;
    }

    /** The lines of {@link #text} without their ends. In UTF-8 they may have zero bytes, as some secrets do. */
    public List<String> lines() {
        String text = charset.equals(UTF_8) ? decoded() : lenientText();
        requireReadable(Long.MAX_VALUE);
        return text.lines().toList();
    }

    /** The first line without its end, such as a password; blanks are part of it. What follows may be any bytes. */
    public String firstLine() {
        String line = withoutZeros(decoded().lines().findFirst().orElse(""));
        requireReadable(1);
        return line;
    }

    /** As {@link #text}, with {@link #UNREADABLE} for such bytes: for formats whose comments may be in any encoding. */
    public String lenientText() {
        return withoutZeros(decoded());
    }

    private String decoded() {
        String text = new String(bytes, charset);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Refuses bytes that are no character, unless they come after the line {@code lastLine}. */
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

    /** The refusal of an {@link #UNREADABLE} character in a line, counted from 1. */
    public IllegalArgumentException unreadableIn(long line) {
        return new IllegalArgumentException(origin + ", line " + line + ", has bytes that are not " + charset
                + ", perhaps Latin-1 or Windows-1252: save it as UTF-8");
    }
}
