package io.mandate.testkit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test class as a conformance suite, whose results {@link ConformanceResults} records under the name of the
 * tested product.
 */
@Tag("conformance")
@ExtendWith(ConformanceResults.class)
interface ConformanceSuite {
    /**
     * Returns the name and version of the store under test, as its server reports them: {@code "PostgreSQL 18.6"}, or
     * {@code "DynamoDB (dynalite 4.0.0)"} for an emulator. This is the title of the results that the suite writes if
     * the system property {@code mandate.conformance.results} names a directory. By default returns an empty string,
     * and then no results are written.
     */
    default String product() throws Exception {
        return "";
    }
}
