/**
 * The guard of objects behind HTTP: S3-compatible stores, and APIs that offer conditional requests (RFC 9110, section
 * 13). The guide is {@code docs/library/guards/object.md}.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.guard.http;

import org.jspecify.annotations.NullMarked;
