/** Elections on Amazon DynamoDB. Start with {@link io.mandate.store.dynamodb.DynamoDbStore}. */
@NullMarked
package io.mandate.store.dynamodb;

import org.jspecify.annotations.NullMarked;
