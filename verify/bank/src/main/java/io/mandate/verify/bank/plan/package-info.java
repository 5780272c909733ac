/** What follows from a seed, and the words in which the bank's processes report. */
@NullMarked
package io.mandate.verify.bank.plan;

import org.jspecify.annotations.NullMarked;
