/** What only Mandate's own adapters and integrations need of the library. It changes without notice. */
@NullMarked
package io.mandate.election.internal.shared.integration;

import org.jspecify.annotations.NullMarked;
