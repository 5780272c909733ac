/** What operators do on a node's second day, with etcd and with Mandate. */
@NullMarked
package io.mandate.verify.runbooks;

import org.jspecify.annotations.NullMarked;
