/** Guards within Spring's transactions. */
@NullMarked
package io.mandate.spring.boot.jdbc;

import org.jspecify.annotations.NullMarked;
