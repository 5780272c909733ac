package io.mandate.verify.bank;

import io.mandate.election.Election;
import io.mandate.store.jdbc.JdbcStore;
import io.mandate.verify.bank.plan.Setup;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The library on which the branches run. */
record Build(String classPath, boolean hasSessionGuard) {
    private static final String FAULTY_COMMIT = "076d16a0";

    static Build present() {
        return new Build(System.getProperty("java.class.path"), true);
    }

    /** A library with faults that the bank must find, with the drivers and the pool of this build. */
    static Build faulty() {
        Path jars = Path.of(System.getenv().getOrDefault("RELEASED_BUILDS", ""), FAULTY_COMMIT, "library");
        if (!Files.isDirectory(jars)) {
            throw new IllegalStateException("RELEASED_BUILDS must name a directory that has " + FAULTY_COMMIT
                    + "/library: verify/servers/install --faulty builds it from the git history");
        }
        List<Path> library = List.of(origin(Election.class), origin(JdbcStore.class));
        Stream<String> others = Stream.of(present().classPath.split(File.pathSeparator, -1))
                .filter(entry -> !library.contains(Path.of(entry).toAbsolutePath()));
        return new Build(
                Stream.concat(Stream.of(jars + File.separator + "*"), others)
                        .collect(Collectors.joining(File.pathSeparator)),
                false);
    }

    boolean canRun(Setup setup) {
        return hasSessionGuard || !setup.way().hasSessionGuard();
    }

    private static Path origin(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }
}
