/**
 * For those who build on the library: integrations with frameworks, guards, and tools that look into a store.
 * Applications need none of it. Adapters of stores begin at {@link io.mandate.election.store.LeaseStore}.
 *
 * <p>Nothing here makes a {@link io.mandate.election.Term} from a number or keeps one alive: a term comes only from a
 * key that the library has created in a store, and ends no later than that key says.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.spi;

import org.jspecify.annotations.NullMarked;
