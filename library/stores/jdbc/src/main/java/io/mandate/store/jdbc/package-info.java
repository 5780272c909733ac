/**
 * The election library's store on a relational database that an application already has.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.jdbc;

import org.jspecify.annotations.NullMarked;
