/** The tables, plots and templates of which the generated pages of the manual are made. */
@NullMarked
package io.mandate.verify.report;

import org.jspecify.annotations.NullMarked;
