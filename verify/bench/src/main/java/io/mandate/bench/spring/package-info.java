/** Measures jobs and locks in Spring Boot applications, as users write them with Mandate and with its peers. */
@NullMarked
package io.mandate.bench.spring;

import org.jspecify.annotations.NullMarked;
