package io.mandate.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * A JUnit extension that writes the results of a conformance test class to a file, so that stores can be compared. The
 * first line names the store. Each further line has these tab-separated fields: the suite, the test, its result
 * ({@code passed}, {@code skipped} or {@code failed}), and the reason for a skip.
 */
final class ConformanceResults implements BeforeTestExecutionCallback, TestWatcher, AfterAllCallback {
    /** The system property that names the directory; without it nothing is written. */
    private static final String DIRECTORY = "mandate.conformance.results";

    private static final String ASSUMPTION = "Assumption failed: ";

    private final @Nullable String directory = System.getProperty(DIRECTORY);
    private final List<String> checks = new ArrayList<>();
    private String product = "";

    /** Asks for the product's name before a test, while the server is running. Some suites start a server per test. */
    @Override
    public void beforeTestExecution(ExtensionContext context) throws Exception {
        if (directory != null && product.isEmpty()) {
            product = ((ConformanceSuite) context.getRequiredTestInstance()).product();
        }
    }

    @Override
    public void testSuccessful(ExtensionContext context) {
        add(context, "passed", "");
    }

    @Override
    public void testAborted(ExtensionContext context, @Nullable Throwable cause) {
        String reason = cause == null || cause.getMessage() == null ? "" : cause.getMessage();
        add(context, "skipped", reason.startsWith(ASSUMPTION) ? reason.substring(ASSUMPTION.length()) : reason);
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        add(context, "failed", "");
    }

    private void add(ExtensionContext context, String result, String reason) {
        String suite = context.getRequiredTestMethod().getDeclaringClass().getSimpleName();
        String check = context.getRequiredTestMethod().getName();
        checks.add(String.join("\t", suite, check, result, reason.replaceAll("\\s+", " ")));
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (directory != null && !product.isEmpty()) {
            List<String> lines = new ArrayList<>(List.of(product));
            lines.addAll(checks);
            // Name the file by the unique id, because several classes can inherit the same nested class.
            String file = context.getUniqueId().replaceAll("[^\\w.]+", "-");
            Files.write(Files.createDirectories(Path.of(directory)).resolve(file), lines);
        }
    }
}
