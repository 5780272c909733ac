/**
 * A process of the bank. It also runs on the jars of 0.0.4, so it uses only the API of that release, except in
 * {@code WatchedPool}, which is not loaded there.
 */
@NullMarked
package io.mandate.verify.bank.branch;

import org.jspecify.annotations.NullMarked;
