/**
 * Checks the Markdown pages against the code: snippets, store addresses, properties, metrics, commands and links. Each
 * fault is reported with its page and line. {@link io.mandate.docs.Snippets} says how to write a snippet.
 */
@NullMarked
package io.mandate.docs;

import org.jspecify.annotations.NullMarked;
