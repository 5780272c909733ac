package io.mandate.election.guard.http;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The ids and results of the latest {@link ObjectGuard#once} calls on an object, oldest first, by which a retry is
 * recognised. The object is stored as gzip with this list in the gzip header, so both are written atomically.
 */
record DoneOperations(List<Operation> all) {
    /** An operation and its first result. */
    record Operation(String id, String result) {}

    static final DoneOperations NONE = new DoneOperations(List.of());

    /**
     * The most operations that are kept. Every write carries the whole list, which takes a few kilobytes at this
     * length.
     */
    static final int COUNT_MAX = 256;

    /**
     * The size limit of the encoded list. The extra field of a gzip header holds 65,535 bytes, of which the id and the
     * length of the subfield take four (RFC 1952, section 2.3.1.1).
     */
    static final int BYTES_MAX = 65_531;

    DoneOperations {
        all = List.copyOf(all);
    }

    /**
     * Parses the output of {@link #encoded}.
     *
     * @throws IOException if the bytes are malformed
     */
    static DoneOperations decode(byte[] bytes) throws IOException {
        List<Operation> all = new ArrayList<>();
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        while (in.available() > 0) {
            all.add(new Operation(in.readUTF(), in.readUTF()));
        }
        return new DoneOperations(all);
    }

    byte[] encoded() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            for (Operation operation : all) {
                out.writeUTF(operation.id());
                out.writeUTF(operation.result());
            }
        } catch (IOException memoryDoesNotFail) {
            throw new AssertionError(memoryDoesNotFail);
        }
        return bytes.toByteArray();
    }

    Optional<String> result(String id) {
        return all.stream()
                .filter(operation -> operation.id().equals(id))
                .map(Operation::result)
                .findFirst();
    }

    /** Returns this list with the given operation appended, dropping the oldest ones that exceed the limits. */
    DoneOperations with(String id, String result) {
        List<Operation> more = new ArrayList<>(all);
        more.add(new Operation(id, result));
        DoneOperations kept = new DoneOperations(more.subList(Math.max(0, more.size() - COUNT_MAX), more.size()));
        while (kept.encoded().length > BYTES_MAX) {
            kept = new DoneOperations(kept.all.subList(1, kept.all.size()));
        }
        return kept;
    }
}
