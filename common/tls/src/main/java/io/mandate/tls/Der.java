package io.mandate.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads and writes values in DER (X.690), the binary encoding of certificates and keys. A value consists of a tag byte,
 * a length and the content. Reading a truncated value throws a {@link BufferUnderflowException}.
 */
final class Der {
    static final byte SEQUENCE_TAG = 0x30;

    private Der() {}

    /** The content of the next value. */
    static byte[] next(ByteBuffer der) {
        der.get();
        int length = der.get() & 0xff;
        if (length > 0x80) {
            int lengthBytes = length - 0x80;
            length = 0;
            for (int i = 0; i < lengthBytes; i++) {
                length = (length << 8) | (der.get() & 0xff);
            }
        }
        if (length < 0 || length > der.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] content = new byte[length];
        der.get(content);
        return content;
    }

    /** The values in a sequence, each with its type and length. */
    static List<byte[]> fields(byte[] sequence) {
        ByteBuffer content = ByteBuffer.wrap(next(ByteBuffer.wrap(sequence)));
        List<byte[]> fields = new ArrayList<>();
        while (content.hasRemaining()) {
            int start = content.position();
            next(content);
            fields.add(Arrays.copyOfRange(content.array(), start, content.position()));
        }
        return fields;
    }

    /** The inverse of {@link #fields}. */
    static byte[] sequence(List<byte[]> fields) {
        int length = fields.stream().mapToInt(field -> field.length).sum();
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(SEQUENCE_TAG);
        int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / 8;
        if (length >= 0x80) {
            der.write(0x80 + lengthBytes);
        }
        for (int i = Math.max(lengthBytes - 1, 0); i >= 0; i--) {
            der.write(length >>> (8 * i));
        }
        fields.forEach(der::writeBytes);
        return der.toByteArray();
    }
}
