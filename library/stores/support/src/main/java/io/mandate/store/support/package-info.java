/** An HTTP client, a JSON parser and credential caches for store adapters, with no third-party HTTP or JSON library. */
@NullMarked
package io.mandate.store.support;

import org.jspecify.annotations.NullMarked;
