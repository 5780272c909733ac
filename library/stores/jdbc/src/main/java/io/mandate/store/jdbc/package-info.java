/** Elections on the application's relational database. Start with {@link io.mandate.store.jdbc.JdbcStore}. */
@NullMarked
package io.mandate.store.jdbc;

import org.jspecify.annotations.NullMarked;
