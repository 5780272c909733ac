/** An application with the console, in a package of its own because Spring Boot scans it. */
@NullMarked
package io.mandate.spring.boot.console.shop;

import org.jspecify.annotations.NullMarked;
