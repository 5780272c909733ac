package io.mandate.election.internal.jdbc.fence;

import java.util.List;
import java.util.stream.Stream;

/**
 * Which transactions of a PostgreSQL server had finished at one moment. This is only a description: no transaction is
 * kept open for it.
 *
 * @param server the time at which the server started, because another server or a restored one has other transactions
 * @param next the transaction id from which on no transaction had finished
 * @param running the earlier ids that had not finished. The ids of subtransactions are not listed
 */
public record PostgresSnapshot(String server, long next, List<Long> running) {
    /** The SQL expressions for the arguments of {@link #of}. */
    public static final String COLUMNS =
            "extract(epoch FROM pg_postmaster_start_time())::text, txid_current_snapshot()::text";

    /** Parses a server's snapshot from a text such as {@code 10:20:10,14,15}. */
    public static PostgresSnapshot of(String server, String text) {
        List<Long> numbers = Stream.of(text.split("[:,]")).map(Long::valueOf).toList();
        return new PostgresSnapshot(server, numbers.get(1), numbers.subList(2, numbers.size()));
    }

    /**
     * Returns true only if the writer of a row had committed at this moment. The writer may be a subtransaction of any
     * transaction with a smaller id, so every such transaction that was still running counts as a possible writer. The
     * exception is a transaction that is still running in the later snapshot: it cannot be the writer, because the row
     * is visible there.
     *
     * @param xmin the low 32 bits of the writer's id
     * @param later the snapshot in which the row was read
     */
    public boolean includes(long xmin, PostgresSnapshot later) {
        long writer = later.next + (int) (xmin - later.next);
        return server.equals(later.server)
                && writer < next
                && running.stream().allMatch(id -> id > writer || later.running.contains(id));
    }
}
