/**
 * The guard for objects behind HTTP: in S3-compatible stores, and in APIs that support conditional requests (RFC 9110,
 * section 13). Start with {@link io.mandate.election.guard.http.ObjectGuard}. The guide is
 * {@code docs/library/guards/object.md}.
 */
@NullMarked
package io.mandate.election.guard.http;

import org.jspecify.annotations.NullMarked;
