package io.mandate.election.guard.http;

/**
 * The way in which a server derives its ETags.
 *
 * <p>A conditional write is safe only if each write changes the ETag. If a new leader writes the same content and the
 * ETag stays the same, the condition of a stale writer still holds, and its smaller token replaces the larger token.
 *
 * @apiNote For applications.
 */
public enum ETags {
    /**
     * The server derives ETags from the content, as S3 and most similar stores do (often as the MD5), or the derivation
     * is unknown. The guard then makes the bytes of every write unique. It stores the content as gzip
     * ({@code Content-Encoding: gzip}) with the id of the write in the comment field of the gzip header (RFC 1952),
     * which every gzip reader skips.
     */
    OF_CONTENT,

    /**
     * The server derives ETags from a version or a counter, so each write gets its own ETag. The guard stores the
     * content unchanged, and does not support {@link ObjectGuard#once}. {@link ObjectGuard#verifyPreconditions} refuses
     * a server that repeats an ETag for the same content.
     */
    OF_WRITE
}
