package io.mandate.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.TermOrigin;
import io.mandate.formats.stores.HttpStore;
import io.mandate.formats.stores.ObjectProtocol;
import io.mandate.testkit.internal.StoppedTerm;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The jars of a release and the present guards write one resource in turn, as during an upgrade. */
@Tag("servers")
@Timeout(120)
class GuardsBesideReleaseTest {
    private static final long MOVED = 5_000_000_000_000_001L;

    @ParameterizedTest
    @EnumSource(from = "SECOND")
    void onAFile(Release release, @TempDir Path directory) throws Exception {
        writeInTurn(release, directory.resolve("ledger").toUri());
    }

    @ParameterizedTest
    @EnumSource(from = "SECOND")
    void onAnObject(Release release) throws Exception {
        try (HttpStore server = new HttpStore(new ObjectProtocol())) {
            writeInTurn(release, server.uri().resolve("/ledger"));
        }
    }

    private static Term term(int counter, long token) {
        TermOrigin origin = new TermOrigin(token, TermOrigin.writer(counter, token), token, List.of());
        return StoppedTerm.of(ReleasedWriter.ELECTION, "present", token, origin);
    }

    private static void writeInTurn(Release release, URI resource) throws Exception {
        Guard<?> present = ReleasedWriter.guardOf(resource);
        try (URLClassLoader jars = jarsOf(release)) {
            @SuppressWarnings("unchecked") // The class of another loader has only the JDK's types in common.
            BiFunction<Long, String, String> released =
                    (BiFunction<Long, String, String>) jars.loadClass(ReleasedWriter.class.getName())
                            .getConstructor(URI.class)
                            .newInstance(resource);

            present.once(term(1, 5), "a", draft -> "present");
            assertThat(released.apply(4L, "b")).isEqualTo("refused");
            assertThat(released.apply(5L, "b")).isEqualTo("released");
            assertThatThrownBy(() -> present.fence(term(1, 5)))
                    .as("the term before the release's, with the same token")
                    .isInstanceOf(StaleTokenException.class);

            assertThat(released.apply(6L, "a")).isEqualTo("present");
            assertThat(present.once(term(1, 7), "b", draft -> "again")).isEqualTo("released");

            present.fence(term(2, MOVED));
            assertThat(released.apply(8L, "c")).isEqualTo("refused");
        }
    }

    private static URLClassLoader jarsOf(Release release) throws IOException {
        String builds = Objects.requireNonNull(
                System.getenv("RELEASED_BUILDS"), "RELEASED_BUILDS is not set: see verify/servers/install");
        List<URL> path = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(builds, release.toString(), "lib"))) {
            for (Path jar : jars) {
                path.add(jar.toUri().toURL());
            }
        }
        path.add(ReleasedWriter.class.getProtectionDomain().getCodeSource().getLocation());
        return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
