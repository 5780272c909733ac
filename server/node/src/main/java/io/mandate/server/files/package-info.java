/**
 * File handling that all parts of a node share: owner-only permissions, locks, atomic and durable writes, checksums,
 * and readable messages for disk errors.
 */
@NullMarked
package io.mandate.server.files;

import org.jspecify.annotations.NullMarked;
