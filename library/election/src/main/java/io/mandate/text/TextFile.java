package io.mandate.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Reads text in UTF-8, without the byte order mark that Windows' Notepad may put before it. Each method throws an
 * {@link IllegalArgumentException} that names the file and its fault, and shows none of its content.
 */
public final class TextFile {
    /** Control characters other than white space. UTF-16 without a byte order mark is valid UTF-8 that has them. */
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0E-\\x1F]");

    private TextFile() {}

    /** Reads a file of at most {@code bytesMax} bytes. */
    public static String read(Path file, int bytesMax) {
        return decode(file.toString(), bytes(file, bytesMax));
    }

    /** Returns the first line of a file, such as a password, without its terminator but with any blanks. */
    public static String firstLine(Path file, int bytesMax) {
        return read(file, bytesMax).lines().findFirst().orElse("");
    }

    /**
     * Decodes bytes as {@link #read} decodes a file.
     *
     * @param origin their name in messages, such as "standard input"
     */
    public static String decode(String origin, byte[] bytes) {
        ByteBuffer input = ByteBuffer.wrap(bytes);
        String text;
        try {
            text = UTF_8.newDecoder().decode(input).toString();
        } catch (CharacterCodingException malformed) {
            long line =
                    new String(bytes, 0, input.position() + 1, UTF_8).lines().count();
            throw new IllegalArgumentException(origin + ", line " + line
                    + ", has bytes that are not UTF-8, perhaps UTF-16 or Latin-1: save it as UTF-8");
        }
        if (CONTROL.matcher(text).find()) {
            throw new IllegalArgumentException(
                    origin + " has control characters, as a text in UTF-16 does: save it as UTF-8, without them");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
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
}
