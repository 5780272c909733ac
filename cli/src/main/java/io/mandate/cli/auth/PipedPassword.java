package io.mandate.cli.auth;

import io.mandate.cli.exit.SettingException;
import io.mandate.text.TextFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads a password from the first line of standard input. It does not wait for more input, because the sender need not
 * close the stream.
 */
final class PipedPassword {
    private static final int BYTES_MAX = 64 << 10;

    private PipedPassword() {}

    static String read(InputStream in) {
        try {
            return TextFile.of("the password on standard input", firstLine(in)).firstLine();
        } catch (IOException failed) {
            throw new SettingException("standard input cannot be read: " + failed.getMessage());
        } catch (IllegalArgumentException unreadable) {
            throw new SettingException(String.valueOf(unreadable.getMessage()));
        }
    }

    /**
     * Reads the bytes of the first line. The line end is looked for in the decoded text, because in UTF-16 a newline
     * byte may also be half of another character.
     */
    private static byte[] firstLine(InputStream in) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int previous = 0;
        for (int next = in.read(); next >= 0; next = in.read()) {
            bytes.write(next);
            if (bytes.size() > BYTES_MAX) {
                throw new SettingException(
                        "the first line of standard input has more than " + BYTES_MAX + " bytes: is it the password?");
            }
            if ((isLineEnd(next) || isLineEnd(previous))
                    && TextFile.of("standard input", bytes.toByteArray())
                            .lenientText()
                            .chars()
                            .anyMatch(PipedPassword::isLineEnd)) {
                break;
            }
            previous = next;
        }
        return bytes.toByteArray();
    }

    private static boolean isLineEnd(int character) {
        return character == '\n' || character == '\r';
    }
}
