/** Creates the steps of a run from its seed: scenarios, and random requests that fit the store. */
@NullMarked
package io.mandate.verify.differential.source;

import org.jspecify.annotations.NullMarked;
