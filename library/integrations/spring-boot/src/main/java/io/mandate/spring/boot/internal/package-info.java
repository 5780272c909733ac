/** Connects guards with Spring's transactions and data sources, for the starter's other packages. It is no API. */
@NullMarked
package io.mandate.spring.boot.internal;

import org.jspecify.annotations.NullMarked;
