/** Makes scheduled jobs of annotated methods, and runs those methods. */
@NullMarked
package io.mandate.spring.boot.internal.jobs;

import org.jspecify.annotations.NullMarked;
