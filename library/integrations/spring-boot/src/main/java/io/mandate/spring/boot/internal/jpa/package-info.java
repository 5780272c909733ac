/** Brings the entities that Hibernate has loaded before a fence up to date. It is no API. */
@NullMarked
package io.mandate.spring.boot.internal.jpa;

import org.jspecify.annotations.NullMarked;
