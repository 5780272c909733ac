/**
 * The static files of the web console, which a node, {@code mandate console} or an application serves. To prevent
 * script injection, the page inserts data only as DOM text nodes, and its content security policy allows no other host
 * and no inline script.
 */
@NullMarked
package io.mandate.console.page;

import org.jspecify.annotations.NullMarked;
