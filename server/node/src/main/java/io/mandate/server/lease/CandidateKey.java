package io.mandate.server.lease;

import io.mandate.keyspace.api.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Recognizes the key of an election candidate by its name, which contains the id of its lease: {@code NAME/LEASE}, or
 * {@code NAME/LEASE-…} in the election library.
 */
public final class CandidateKey {
    private CandidateKey() {}

    /** A lease's id as etcd writes it in such a key: in hexadecimal, with a sign if it is negative. */
    public static String leaseText(long leaseId) {
        return Long.toString(leaseId, 16);
    }

    /** The name of the election, as a view of the key's bytes; empty if the key has another form. */
    public static Optional<ByteBuffer> electionOf(Bytes key, long leaseId) {
        String text = new String(key.sharedArray(), StandardCharsets.ISO_8859_1) + "-";
        int slash = text.lastIndexOf('/');
        return slash > 0 && text.startsWith(leaseText(leaseId) + "-", slash + 1)
                ? Optional.of(ByteBuffer.wrap(key.sharedArray(), 0, slash))
                : Optional.empty();
    }
}
