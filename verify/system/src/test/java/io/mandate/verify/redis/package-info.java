/** Why there is no store on Redis and Valkey. */
@NullMarked
package io.mandate.verify.redis;

import org.jspecify.annotations.NullMarked;
