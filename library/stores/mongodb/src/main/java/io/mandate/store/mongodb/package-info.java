/**
 * The election library's store on a collection of MongoDB, and guards for transactions and for single documents.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.mongodb;

import org.jspecify.annotations.NullMarked;
