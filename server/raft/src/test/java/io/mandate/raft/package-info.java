@NullMarked
package io.mandate.raft;

import org.jspecify.annotations.NullMarked;
