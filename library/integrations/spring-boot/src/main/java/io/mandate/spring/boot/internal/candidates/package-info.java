/** The application's candidates: one for each election, with its jobs, its beans and its running calls. */
@NullMarked
package io.mandate.spring.boot.internal.candidates;

import org.jspecify.annotations.NullMarked;
