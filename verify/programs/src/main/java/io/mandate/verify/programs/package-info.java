/** Whole programs, which take the JDBC URL of a database and print what their user would observe. */
@NullMarked
package io.mandate.verify.programs;

import org.jspecify.annotations.NullMarked;
