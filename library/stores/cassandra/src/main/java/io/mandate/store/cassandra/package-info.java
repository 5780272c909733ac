/**
 * The election library's store on a table of Apache Cassandra.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.cassandra;

import org.jspecify.annotations.NullMarked;
