/** The Auth service, and the audit of all services. */
@NullMarked
package io.mandate.server.etcd.auth;

import org.jspecify.annotations.NullMarked;
