/** The client, credential and retry code that the DynamoDB and S3 stores share. This package is not public API. */
@NullMarked
package io.mandate.store.aws;

import org.jspecify.annotations.NullMarked;
