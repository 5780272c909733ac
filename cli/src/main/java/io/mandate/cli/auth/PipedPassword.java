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
            return TextFile.decode("the password on standard input", firstLine(in));
        } catch (IOException failed) {
            throw new SettingException("standard input cannot be read: " + failed.getMessage());
        } catch (IllegalArgumentException unreadable) {
            throw new SettingException(String.valueOf(unreadable.getMessage()));
        }
    }

    private static byte[] firstLine(InputStream in) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0 && next != '\n' && next != '\r'; next = in.read()) {
            bytes.write(next);
            if (bytes.size() > BYTES_MAX) {
                throw new SettingException(
                        "the first line of standard input has more than " + BYTES_MAX + " bytes: is it the password?");
            }
        }
        return bytes.toByteArray();
    }
}
