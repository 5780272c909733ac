/** Small tools that the library shares with Mandate's other modules. They change without notice. */
@NullMarked
package io.mandate.election.internal.shared;

import org.jspecify.annotations.NullMarked;
