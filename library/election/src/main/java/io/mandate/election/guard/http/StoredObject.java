package io.mandate.election.guard.http;

/**
 * An object as it was at one moment.
 *
 * @param etag names this version; a strong entity tag, with its quotes. After a write whose tag the server did not say,
 *     and that was overwritten before the guard could ask, it is one that no version has: to expect it is a conflict
 * @param token the fencing token of the term that wrote it; 0 if it was not written through a guard
 */
public record StoredObject(Content content, String etag, long token) {}
