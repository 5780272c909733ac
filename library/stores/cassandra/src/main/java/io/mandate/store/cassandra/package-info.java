/** Elections on Apache Cassandra. Start with {@link io.mandate.store.cassandra.CassandraStore}. */
@NullMarked
package io.mandate.store.cassandra;

import org.jspecify.annotations.NullMarked;
