@NullMarked
package io.mandate.verify.api;

import org.jspecify.annotations.NullMarked;
