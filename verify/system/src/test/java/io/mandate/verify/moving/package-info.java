/** Mandate in etcd's place: with its configurations, and with its data. */
@NullMarked
package io.mandate.verify.moving;

import org.jspecify.annotations.NullMarked;
