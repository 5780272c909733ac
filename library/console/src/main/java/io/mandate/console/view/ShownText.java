package io.mandate.console.view;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * Converts the bytes of a key or value to text for the browser, without losing bytes that are not valid UTF-8. Each
 * invalid byte is mapped to one of the last 256 Unicode code points, in the private use plane. If the input contains
 * such a code point itself, its four bytes are mapped in the same way, so the result is unambiguous.
 */
final class ShownText {
    /** The code point that stands for the byte 0. It must match the constant in elements.js. */
    private static final int FIRST_BYTE = 0x10ff00;

    private ShownText() {}

    /**
     * Converts at most {@code bytesMax} bytes to text. If the input is longer, a character that is split at the limit
     * is dropped, and the full size is appended.
     */
    static String of(byte[] bytes, int bytesMax) {
        boolean isWhole = bytes.length <= bytesMax;
        ByteBuffer rest = ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, bytesMax));
        CharBuffer decoded = CharBuffer.allocate(rest.remaining());
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        StringBuilder text = new StringBuilder();
        while (true) {
            CoderResult result = decoder.decode(rest, decoded.clear(), isWhole);
            decoded.flip().codePoints().forEach(letter -> appendLetter(letter, text));
            if (!result.isError()) {
                return isWhole ? text.toString() : text + "… (" + bytes.length + " bytes)";
            }
            appendByte(rest.get(), text);
        }
    }

    private static void appendLetter(int letter, StringBuilder text) {
        if (letter < FIRST_BYTE) {
            text.appendCodePoint(letter);
        } else {
            for (byte part : Character.toString(letter).getBytes(StandardCharsets.UTF_8)) {
                appendByte(part, text);
            }
        }
    }

    private static void appendByte(byte value, StringBuilder text) {
        text.appendCodePoint(FIRST_BYTE + Byte.toUnsignedInt(value));
    }
}
