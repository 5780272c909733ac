/**
 * A process of the bank. It also runs on the faulty library, so it uses only the API of that one, except in
 * {@code WatchedPool}, which is not loaded there.
 */
@NullMarked
package io.mandate.verify.bank.branch;

import org.jspecify.annotations.NullMarked;
