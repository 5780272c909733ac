package io.mandate.election.guard.http;

/**
 * One version of a guarded object, with its content.
 *
 * @param content the bytes and the media type of this version
 * @param etag the strong ETag of this version, with its quotes. If the server did not return the ETag of a write, and
 *     the object was overwritten before the guard could read it, this is a placeholder that matches no version, so a
 *     write that expects it reports a conflict
 * @param token the fencing token of the term that wrote this version; 0 if it was not written through a guard
 * @apiNote For applications.
 */
public record StoredObject(Content content, String etag, long token) {}
