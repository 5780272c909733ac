/** Leaders in processes of their own, stopped and woken, with each guard and without one. */
@NullMarked
package io.mandate.verify.election;

import org.jspecify.annotations.NullMarked;
