/** What a GET reads (health, metrics, version, the console's files), and the writing of HTTP/1.1 responses. */
@NullMarked
package io.mandate.server.http.pages;

import org.jspecify.annotations.NullMarked;
