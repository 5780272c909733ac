/**
 * The encoding of requests and outcomes in the log, between nodes, and in snapshots. Decoders accept untrusted input.
 */
@NullMarked
package io.mandate.keyspace.codec;

import org.jspecify.annotations.NullMarked;
