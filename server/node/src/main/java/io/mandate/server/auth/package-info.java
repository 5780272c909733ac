/**
 * Users on one node: passwords, tokens, what each may do, and the audit log. Users and roles themselves are in the
 * keyspace.
 */
@NullMarked
package io.mandate.server.auth;

import org.jspecify.annotations.NullMarked;
