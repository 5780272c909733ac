/** Internal types that the library's packages share, mainly the state behind a {@link io.mandate.election.Term}. */
@NullMarked
package io.mandate.election.internal;

import org.jspecify.annotations.NullMarked;
