/** Programs whose jobs count exactly once. They use the API of 2f435b65, and print the rows that the jobs leave. */
@NullMarked
package io.mandate.verify.programs.jobs;

import org.jspecify.annotations.NullMarked;
