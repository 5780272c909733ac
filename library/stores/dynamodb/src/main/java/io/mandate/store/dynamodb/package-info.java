/**
 * The election library's store on a table of Amazon DynamoDB.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.store.dynamodb;

import org.jspecify.annotations.NullMarked;
