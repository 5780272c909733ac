/**
 * Support for code that builds on the library: integrations with frameworks, guards, and tools that inspect a store. An
 * application needs only {@link io.mandate.election.spi.jdbc.WatchedDataSource}, for a guard without Spring. Authors of
 * store adapters start with {@link io.mandate.election.store.LeaseStore}.
 *
 * <p>Nothing in this package extends a {@link io.mandate.election.Term} beyond what its key in the store allows, with
 * one exception: a term from {@link io.mandate.election.spi.TermText#parse} has no deadline, and relies on guards
 * alone.
 */
@NullMarked
package io.mandate.election.spi;

import org.jspecify.annotations.NullMarked;
