package io.mandate.server.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A small file of names and values that a power failure leaves either old or new, never partial: written to a temporary
 * file, fsynced, renamed, and the directory fsynced. Its last line is a checksum of the others.
 */
public final class DurableProperties {
    private static final String CHECKSUM = "crc32c=";

    /**
     * The largest valid file, which is far more than the member list of any cluster needs. A longer file counts as
     * damaged, and is not read into memory.
     */
    private static final int BYTES_MAX = 4 << 20;

    private DurableProperties() {}

    /**
     * Reads the file; empty if there is none.
     *
     * @throws DamagedFileException if any byte of it has changed, or it is empty or cut
     */
    public static Map<String, String> read(Path file) {
        Map<String, String> values = new TreeMap<>();
        if (!Files.exists(file)) {
            return values;
        }
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new DamagedFileException(file + " is damaged: it has more than " + BYTES_MAX + " bytes");
            }
            checkedLines(file, Files.readAllBytes(file)).lines().forEach(line -> {
                int equals = line.indexOf('=');
                values.put(line.substring(0, equals), line.substring(equals + 1));
            });
            return values;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read " + file + ": " + DiskFault.reason(failed), failed);
        }
    }

    /** Reads a file that the node can do without. The result is empty if the file is missing, damaged or unreadable. */
    public static Map<String, String> readIfWhole(Path file) {
        try {
            return read(file);
        } catch (DamagedFileException | UncheckedIOException unusable) {
            return Map.of();
        }
    }

    /** Returns the lines before the checksum, if the file is byte for byte what {@link #write} makes of them. */
    private static String checkedLines(Path file, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        String lines = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!Arrays.equals(bytes, withChecksum(lines))) {
            throw new DamagedFileException(file + " is damaged: its checksum does not match");
        }
        return lines;
    }

    private static byte[] withChecksum(String lines) {
        return (lines + CHECKSUM + checksum(lines) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    public static void write(Path file, Map<String, String> values) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(values)
                .forEach((name, value) ->
                        text.append(name).append('=').append(value).append('\n'));
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            try (FileChannel channel = FileChannel.open(
                    temporary,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.TRUNCATE_EXISTING)) {
                ByteBuffer bytes = ByteBuffer.wrap(withChecksum(text.toString()));
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
                channel.force(true);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            PrivateFiles.fsyncNameOf(file);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write " + file + ": " + DiskFault.reason(failed), failed);
        }
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
