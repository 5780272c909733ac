/** A process of the bank. It also runs on the jars of 0.0.4, so it uses only the API of that release. */
@NullMarked
package io.mandate.verify.bank.branch;

import org.jspecify.annotations.NullMarked;
