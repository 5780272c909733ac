/**
 * One lease of one process in one store. The holder knows of its end no later than the store.
 *
 * <p>{@link io.mandate.election.internal.elections.session.Session} decides, and is pure: it takes events with their
 * time, and returns the effects to execute. Threads, clocks and the store belong to the drivers around it.
 */
@NullMarked
package io.mandate.election.internal.elections.session;

import org.jspecify.annotations.NullMarked;
