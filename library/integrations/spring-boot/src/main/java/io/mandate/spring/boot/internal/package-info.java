/**
 * Connects guards with Spring's transactions and data sources, for the starter's other packages. This package is not
 * public API.
 */
@NullMarked
package io.mandate.spring.boot.internal;

import org.jspecify.annotations.NullMarked;
