/**
 * Experimental elections on Amazon S3, and a request signer for guarded objects. Start with
 * {@link io.mandate.store.s3.S3Store}.
 */
@NullMarked
package io.mandate.store.s3;

import org.jspecify.annotations.NullMarked;
