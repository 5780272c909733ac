/** A release and the present build, running beside each other. */
@NullMarked
package io.mandate.verify.upgrade;

import org.jspecify.annotations.NullMarked;
