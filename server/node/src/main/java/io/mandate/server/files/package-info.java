/** What all files of a node share: modes that keep secrets, durable names, digests, and errors in plain words. */
@NullMarked
package io.mandate.server.files;

import org.jspecify.annotations.NullMarked;
