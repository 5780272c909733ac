/** Connects the guards with the application's data sources, transactions and tenants. */
@NullMarked
package io.mandate.spring.boot.internal.jdbc;

import org.jspecify.annotations.NullMarked;
