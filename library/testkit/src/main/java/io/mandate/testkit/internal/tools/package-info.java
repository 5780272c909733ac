/** Tools for the tests of Mandate's own modules. They change without notice. */
@NullMarked
package io.mandate.testkit.internal.tools;

import org.jspecify.annotations.NullMarked;
