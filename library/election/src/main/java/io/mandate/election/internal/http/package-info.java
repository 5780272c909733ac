/** Requests over HTTP, for the adapters of stores that speak it. */
@NullMarked
package io.mandate.election.internal.http;

import org.jspecify.annotations.NullMarked;
