/** Runs a bank on real databases, and judges its books: see docs/internals/end-to-end.md. */
@NullMarked
package io.mandate.verify.bank;

import org.jspecify.annotations.NullMarked;
