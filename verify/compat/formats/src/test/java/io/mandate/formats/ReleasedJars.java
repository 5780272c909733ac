package io.mandate.formats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The class loader with the latest release's jars and these tests, and nothing of the present product. */
final class ReleasedJars {
    static final ClassLoader LOADER = open();

    private ReleasedJars() {}

    private static ClassLoader open() {
        String builds = Objects.requireNonNull(
                System.getenv("RELEASED_BUILDS"), "RELEASED_BUILDS is not set: see verify/servers/install");
        List<URL> path = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(builds, Release.LATEST.toString(), "lib"))) {
            for (Path jar : jars) {
                path.add(jar.toUri().toURL());
            }
        } catch (IOException missing) {
            throw new UncheckedIOException("the release is not built: run verify/servers/install", missing);
        }
        path.add(ReleasedJars.class.getProtectionDomain().getCodeSource().getLocation());
        return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
