/**
 * Reads what a node of release 5c16062 stored, and converts it: data directories of format 3, and backups that are a
 * bare snapshot. No other package knows these formats.
 */
@NullMarked
package io.mandate.server.migration;

import org.jspecify.annotations.NullMarked;
