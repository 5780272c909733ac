package io.mandate.cli.drivers;

import io.mandate.cli.connect.Driver;
import io.mandate.cli.exit.FetchException;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An unpacked distribution.
 *
 * @param home has the launcher and {@code lib}
 * @param drivers the directory whose jars the launcher adds to the class path
 */
record Installation(Path home, Path drivers) {
    private static final Pattern JAR = Pattern.compile("(.+?)-([0-9].*)\\.jar");

    /**
     * Returns the installation that this process runs from. The launcher finds the directory of drivers by the same
     * rule.
     */
    static Installation own() throws URISyntaxException {
        Path jar = Path.of(Installation.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path home = jar.resolveSibling("..").normalize();
        if (!Files.isRegularFile(jar) || !Files.isDirectory(home.resolve("lib"))) {
            throw new FetchException("this command does not run from a distribution, but from " + jar
                    + ": add the store's adapter or driver to its class path");
        }
        String named = System.getenv().getOrDefault("MANDATE_DRIVERS", "");
        return new Installation(
                home, named.isEmpty() ? home.resolve("drivers") : Path.of(named).toAbsolutePath());
    }

    /** The versions of its jars, by the names of their artifacts. */
    SortedMap<String, String> libraries() throws IOException {
        SortedMap<String, String> versions = new TreeMap<>();
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            files.map(file -> JAR.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .forEach(jar -> versions.put(jar.group(1), jar.group(2)));
        }
        return versions;
    }

    /**
     * Returns the clone of Mandate in whose {@code cli/target} this distribution lies, if the clone has the sources of
     * the adapter. Empty otherwise, and for a JDBC driver.
     */
    Optional<Path> cloneWith(Driver driver) {
        return Stream.iterate(home, directory -> directory.getParent() != null, Path::getParent)
                .filter(directory -> driver.isAdapter() && directory.endsWith(Path.of("cli", "target")))
                .map(target -> target.resolve("../..").normalize())
                .filter(clone -> Files.isRegularFile(clone.resolve("library/stores/" + driver.argument() + "/pom.xml")))
                .findFirst();
    }
}
