package io.mandate.election.store.records;

/**
 * The content of the {@link CasStore} record that represents an emulated lease. After the lease has ended, the record
 * is reused for another lease.
 *
 * @param leaseId distinguishes the leases of one record: it grows from each lease to the next
 * @param ttlMillis the TTL that was asked for
 * @param lastsMillis how long the lease lasts after this write: the TTL, or longer for a holder that waits
 * @param renewals counts the renewals, so that each one changes the record
 * @param lives true while the lease is alive; false once it has been ended, and the record may be reused
 * @param writtenAtMillis when the holder sent this write, in milliseconds since 1970 by its wall clock; 0 if unknown.
 *     It is only a hint, for {@link AbandonedLeases} and for the timing of polls. The field is optional: clients that
 *     do not know it omit it when they write and ignore it when they read, so they can share elections with clients
 *     that know it
 * @param connection the connection that the lease is bound to for early take-over; optional in the same way
 */
record LeaseRecord(
        long leaseId,
        long ttlMillis,
        long lastsMillis,
        long renewals,
        boolean lives,
        long writtenAtMillis,
        Connection connection) {
    private static final String KIND = "mandate-lease-2";

    /** The holder's {@linkplain CasStore#keepConnection kept connection}, and how long the lease outlives it. */
    record Connection(String name, long graceMillis) {
        static final Connection NONE = new Connection("", 0);

        /** Sets the grace to 0 if the name is empty, which means that there is no connection. */
        Connection {
            graceMillis = name.isEmpty() ? 0 : graceMillis;
        }
    }

    /** A lease that is bound to no connection. */
    LeaseRecord(long leaseId, long ttlMillis, long lastsMillis, long renewals, boolean lives, long writtenAtMillis) {
        this(leaseId, ttlMillis, lastsMillis, renewals, lives, writtenAtMillis, Connection.NONE);
    }

    boolean isBound() {
        return !connection.name.isEmpty();
    }

    boolean isOf(Holder holder) {
        return lastsMillis == holder.lastsMillis(ttlMillis);
    }

    LeaseRecord renewed(Holder holder, long nowMillis, Connection present) {
        return new LeaseRecord(
                leaseId, ttlMillis, holder.lastsMillis(ttlMillis), renewals + 1, lives, nowMillis, present);
    }

    LeaseRecord ended() {
        return new LeaseRecord(leaseId, ttlMillis, lastsMillis, renewals, false, writtenAtMillis);
    }

    String content() {
        RecordText.Writer text = new RecordText.Writer()
                .text(KIND)
                .number(leaseId)
                .number(ttlMillis)
                .number(lastsMillis)
                .number(renewals)
                .number(lives ? 1 : 0)
                .number(writtenAtMillis);
        return (isBound() ? text.text(connection.name).number(connection.graceMillis) : text).toString();
    }

    String summary() {
        return (lives ? "lease " : "ended lease ") + Long.toHexString(leaseId) + " of " + ttlMillis + " ms";
    }

    /**
     * Parses the content of a record.
     *
     * @throws IllegalArgumentException if the record is of another kind
     */
    static LeaseRecord of(String content) {
        RecordText.Reader reader = RecordText.read(content, KIND);
        return new LeaseRecord(
                reader.number(),
                reader.number(),
                reader.number(),
                reader.number(),
                reader.number() == 1,
                reader.isAtEnd() ? 0 : reader.number(),
                reader.isAtEnd() ? Connection.NONE : new Connection(reader.text(), reader.number()));
    }
}
