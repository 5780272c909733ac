/**
 * The files of the console's page, which a node, {@code mandate console} and applications serve. Data become text
 * nodes, and the content security policy allows no other host and no inline script.
 */
@NullMarked
package io.mandate.console.page;

import org.jspecify.annotations.NullMarked;
