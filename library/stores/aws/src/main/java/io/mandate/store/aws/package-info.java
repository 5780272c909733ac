/** What the stores on services of AWS share. Only for them: it changes without notice. */
@NullMarked
package io.mandate.store.aws;

import org.jspecify.annotations.NullMarked;
