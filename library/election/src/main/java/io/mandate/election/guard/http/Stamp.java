package io.mandate.election.guard.http;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPInputStream;

/**
 * Wraps an object's content in gzip (RFC 1952), with the unique id of the write in the header's comment. No two writes
 * then store the same bytes, so the ETag changes even on servers that derive it from the content. The header's extra
 * field holds the {@link DoneOperations}. Ordinary gzip readers ignore both fields.
 */
final class Stamp {
    private static final int FLAG_EXTRA = 0x04;
    private static final int FLAG_COMMENT = 0x10;
    private static final int FLAGS_AT = 3;

    /** The length of the gzip header before its extra field. */
    private static final int FIXED_BYTES = 10;

    /**
     * The bytes that precede the data in the extra field: the field's length, the two-letter id of the guard's
     * subfield, and the subfield's length.
     */
    private static final int EXTRA_HEAD_BYTES = 6;

    private Stamp() {}

    static byte[] pack(byte[] content, String writeId, DoneOperations operations) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream(content.length / 2 + 128);
        packed.writeBytes(header(operations.encoded()));
        packed.writeBytes(comment(writeId));
        Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
        try (DeflaterOutputStream deflated = new DeflaterOutputStream(packed, deflater)) {
            deflated.write(content);
        } catch (IOException memoryDoesNotFail) {
            throw new AssertionError(memoryDoesNotFail);
        } finally {
            deflater.end();
        }
        CRC32 crc = new CRC32();
        crc.update(content);
        packed.writeBytes(ByteBuffer.allocate(8)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt((int) crc.getValue())
                .putInt(content.length)
                .array());
        return packed.toByteArray();
    }

    private static byte[] header(byte[] operations) {
        int extraBytes = operations.length == 0 ? 0 : EXTRA_HEAD_BYTES + operations.length;
        byte flags = (byte) (extraBytes == 0 ? FLAG_COMMENT : FLAG_COMMENT | FLAG_EXTRA);
        ByteBuffer header = ByteBuffer.allocate(FIXED_BYTES + extraBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(new byte[] {0x1f, (byte) 0x8b, Deflater.DEFLATED, flags, 0, 0, 0, 0, 0, (byte) 0xff});
        if (extraBytes > 0) {
            header.putShort((short) (operations.length + 4))
                    .put((byte) 'M')
                    .put((byte) 'o')
                    .putShort((short) operations.length)
                    .put(operations);
        }
        return header.array();
    }

    private static byte[] comment(String writeId) {
        return ("mandate " + writeId + '\0').getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Whether the bytes are gzip with the id of the given write in the header's comment. */
    static boolean isOn(byte[] stored, String writeId) {
        int commentAt = FIXED_BYTES + extraBytes(stored);
        byte[] comment = comment(writeId);
        return stored.length >= commentAt + comment.length
                && isGzip(stored)
                && Arrays.equals(stored, commentAt, commentAt + comment.length, comment, 0, comment.length);
    }

    static boolean isGzip(byte[] bytes) {
        return bytes.length >= FIXED_BYTES && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b;
    }

    private static int extraBytes(byte[] stored) {
        return stored.length < FIXED_BYTES + 2 || (stored[FLAGS_AT] & FLAG_EXTRA) == 0
                ? 0
                : 2 + ((stored[FIXED_BYTES] & 0xff) | (stored[FIXED_BYTES + 1] & 0xff) << 8);
    }

    /**
     * Returns the completed operations that are stored in the gzip header.
     *
     * @param stored bytes for which {@link #isOn} has returned true
     */
    static DoneOperations operations(byte[] stored) throws IOException {
        int extraBytes = extraBytes(stored);
        if (extraBytes == 0) {
            return DoneOperations.NONE;
        }
        if (extraBytes < EXTRA_HEAD_BYTES) {
            throw new IOException("the extra field of its header is cut off");
        }
        return DoneOperations.decode(
                Arrays.copyOfRange(stored, FIXED_BYTES + EXTRA_HEAD_BYTES, FIXED_BYTES + extraBytes));
    }

    /** Decompresses the stored bytes. Returns an empty optional if the content is longer than {@code bytesMax}. */
    static Optional<byte[]> unpack(byte[] stored, int bytesMax) throws IOException {
        try (GZIPInputStream content = new GZIPInputStream(new ByteArrayInputStream(stored))) {
            byte[] bytes = content.readNBytes(bytesMax);
            return content.read() < 0 ? Optional.of(bytes) : Optional.empty();
        }
    }
}
