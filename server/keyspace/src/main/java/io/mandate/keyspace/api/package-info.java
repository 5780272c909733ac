/**
 * Commands, requests and reads, their outcomes, and the values in them: deeply immutable records that validate
 * themselves.
 */
@NullMarked
package io.mandate.keyspace.api;

import org.jspecify.annotations.NullMarked;
