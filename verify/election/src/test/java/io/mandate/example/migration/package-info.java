/** The examples of the guide {@code docs/library/migration.md}. */
@NullMarked
package io.mandate.example.migration;

import org.jspecify.annotations.NullMarked;
