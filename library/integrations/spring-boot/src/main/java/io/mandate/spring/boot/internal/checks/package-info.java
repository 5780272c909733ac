/** What the test starter needs to see of jobs, locks and connections. */
@NullMarked
package io.mandate.spring.boot.internal.checks;

import org.jspecify.annotations.NullMarked;
