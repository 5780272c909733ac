package io.mandate.server.migration;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A protobuf message that SOFAJRaft 1.4 stored, the Raft library of format 3. Its fields are read by their numbers, so
 * neither that library nor its schemas are needed.
 *
 * @param source named if the message is damaged
 */
record JraftMessage(Path source, UnknownFieldSet fields) {
    /** The files with a term or with the description of a snapshot have about a hundred bytes. */
    private static final int FILE_BYTES_MAX = 1 << 20;

    /** A log entry begins with two magic bytes, the version of its encoding, and three zeros. */
    private static final ByteString ENTRY_HEADER = ByteString.fromHex("bbd201000000");

    /** Reads a file: length (4) | name of the message's type | length (4) | message. */
    static JraftMessage ofFile(Path file, String type) throws IOException {
        if (!Files.exists(file) || Files.size(file) > FILE_BYTES_MAX) {
            throw new DamageException(file, "it is missing, or longer than " + FILE_BYTES_MAX + " bytes");
        }
        ByteString content = ByteString.copyFrom(Files.readAllBytes(file));
        int length = content.size() - 2 * Integer.BYTES - type.length();
        ByteString header =
                lengthOf(type.length()).concat(ByteString.copyFromUtf8(type)).concat(lengthOf(length));
        return parse(file, header, content);
    }

    private static ByteString lengthOf(int bytes) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Integer.BYTES).putInt(bytes).flip());
    }

    static JraftMessage ofEntry(Path log, ByteBuffer entry) throws DamageException {
        return parse(log, ENTRY_HEADER, ByteString.copyFrom(entry));
    }

    private static JraftMessage parse(Path source, ByteString header, ByteString content) throws DamageException {
        if (!content.startsWith(header)) {
            throw new DamageException(source, "a message is incomplete, or of another type");
        }
        try {
            return new JraftMessage(source, UnknownFieldSet.parseFrom(content.substring(header.size())));
        } catch (IOException malformed) {
            throw new DamageException(source, String.valueOf(malformed.getMessage()));
        }
    }

    long number(int field) throws DamageException {
        return only(field, fields.getField(field).getVarintList());
    }

    ByteString bytes(int field) throws DamageException {
        return only(field, fields.getField(field).getLengthDelimitedList());
    }

    JraftMessage message(int field) throws DamageException {
        return parse(source, ByteString.EMPTY, bytes(field));
    }

    private <T> T only(int field, List<T> values) throws DamageException {
        if (values.size() != 1) {
            throw new DamageException(source, "a message has " + values.size() + " values of field " + field);
        }
        return values.get(0);
    }
}
