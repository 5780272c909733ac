package io.mandate.verify.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.formats.node.LocalCluster;
import io.mandate.testkit.ElectionExtension;
import io.mandate.testkit.MandateStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The examples that the README and the guides of 5c16062 printed. They are compiled here, so no formatter sees them.
 */
@Tag("slow")
@ExtendWith(ElectionExtension.class)
@SuppressWarnings("NullAway.Init") // JUnit calls compile() first.
class EarlierExamplesTest {
    private static final Path EXAMPLES = Path.of("examples", "5c16062");

    private static URLClassLoader compiled;
    private static LocalCluster cluster;

    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(EXAMPLES)) {
            return files.map(file -> file.getFileName().toString().replace(".java", ""))
                    .sorted()
                    .toList();
        }
    }

    @BeforeAll
    static void compile(@TempDir Path directory) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8"));
        for (String name : names()) {
            String source = withReplacements(local(Files.readString(EXAMPLES.resolve(name + ".java"))));
            assertThat(source)
                    .as("%s has no address but those of this test", name)
                    .doesNotContain("://");
            arguments.add(
                    Files.writeString(directory.resolve(name + ".java"), source).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(status)
                .as("An example of 5c16062 needs its deprecated forward:%n%s", errors.toString(StandardCharsets.UTF_8))
                .isZero();
        compiled = new URLClassLoader(new URL[] {directory.toUri().toURL()}, Example.class.getClassLoader());
        cluster = LocalCluster.ofOne(directory);
    }

    /** Fills in what a reader would: addresses, a directory, and the ellipses. */
    private static String local(String printed) {
        return printed.replaceAll("\"http://10\\.0\\.0\\.[^\"]*\"", "endpoint")
                .replaceAll("\"https://[^/\"]*", "objects + \"")
                .replace("\"/srv/billing", "directory + \"")
                .replace("connection -> …", "connection -> \"done\"")
                .replace("{ … }", "{ throw new AssertionError(written); }");
    }

    /** The only row of UPGRADING.md's table that an example meets: the result of {@code StoreGuard.write}. */
    private static String withReplacements(String source) {
        return source.replace("io.mandate.store.etcd.StoreWrite", "io.mandate.election.guard.GuardedWrite")
                .replace("StoreWrite.Conflict", "GuardedWrite.Conflict")
                .replace("StoreWrite written", "GuardedWrite<Long> written");
    }

    @AfterAll
    static void close() throws IOException {
        if (cluster != null) {
            cluster.close();
            compiled.close();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    @Timeout(120)
    void anExampleRunsAsItWasPrinted(String name, MandateStore stores, @TempDir Path directory) throws Exception {
        Example example = compiled.loadClass(name)
                .asSubclass(Example.class)
                .getConstructor()
                .newInstance();
        example.runIn(stores, directory, cluster.clientUrl(LocalCluster.ONLY).toString());
    }
}
