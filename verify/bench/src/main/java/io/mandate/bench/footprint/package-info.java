/** What Spring Boot applications with a job ask of their database and their JVM. */
@NullMarked
package io.mandate.bench.footprint;

import org.jspecify.annotations.NullMarked;
