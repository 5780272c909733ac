/** Makes docs/verification.md of the results of all long runs. */
@NullMarked
package io.mandate.verify.nemesis.report;

import org.jspecify.annotations.NullMarked;
