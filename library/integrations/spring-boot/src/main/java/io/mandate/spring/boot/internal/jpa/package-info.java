/**
 * Refreshes the entities that Hibernate loaded before a guard fenced the transaction, so that they include the previous
 * leader's last writes. This package is not public API.
 */
@NullMarked
package io.mandate.spring.boot.internal.jpa;

import org.jspecify.annotations.NullMarked;
