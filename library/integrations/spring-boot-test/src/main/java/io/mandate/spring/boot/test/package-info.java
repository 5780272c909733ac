/** For tests of Spring Boot applications: a store in memory, whose leader can be paused. */
@NullMarked
package io.mandate.spring.boot.test;

import org.jspecify.annotations.NullMarked;
