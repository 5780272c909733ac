/** Speaks to a database through JDBC: its dialect, names, statements, transactions and failures. */
@NullMarked
package io.mandate.election.internal.jdbc.sql;

import org.jspecify.annotations.NullMarked;
