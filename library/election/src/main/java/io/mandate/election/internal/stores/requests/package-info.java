/** Decorators of a store, which validate an adapter's answers, and batch, prioritise and throttle requests. */
@NullMarked
package io.mandate.election.internal.stores.requests;

import org.jspecify.annotations.NullMarked;
