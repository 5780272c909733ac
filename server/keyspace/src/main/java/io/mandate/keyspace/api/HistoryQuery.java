package io.mandate.keyspace.api;

/**
 * Selects the past events that are read from the keyspace's history.
 *
 * @param previousKeyValues whether events have the key-value before their change
 * @param bytesMax the largest {@linkplain AnswerSize size} of the events of a page
 */
public record HistoryQuery(KeyRange keys, boolean puts, boolean deletes, boolean previousKeyValues, long bytesMax) {
    /** All events of some keys, with the previous key-values. */
    public static HistoryQuery of(KeyRange keys, long bytesMax) {
        return new HistoryQuery(keys, true, true, true, bytesMax);
    }
}
