/** What a node stores: data directories and backups. */
@NullMarked
package io.mandate.formats.node;

import org.jspecify.annotations.NullMarked;
