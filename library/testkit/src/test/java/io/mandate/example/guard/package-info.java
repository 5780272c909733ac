/** The worked example of docs/library/guards/custom.md, which quotes it: a guard for a service that keeps documents. */
@NullMarked
package io.mandate.example.guard;

import org.jspecify.annotations.NullMarked;
