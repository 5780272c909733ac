package io.mandate.verify.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The unpacked distribution of the latest release. */
public record ReleasedBuild(Path home) {
    private static final String VARIABLE = "RELEASED_MANDATE_HOME";

    public static ReleasedBuild find() {
        String home = System.getenv(VARIABLE);
        if (home == null || !Files.isExecutable(Path.of(home, "mandate"))) {
            throw new IllegalStateException(VARIABLE + (home == null ? " is not set" : " is '" + home + "'")
                    + ", and must name the unpacked distribution of the latest release: verify/servers/install"
                    + " builds it from the git history");
        }
        return new ReleasedBuild(Path.of(home).toAbsolutePath().normalize());
    }

    public ServerBinary server() {
        return new ServerBinary(
                ServerKind.MANDATE, List.of(home.resolve("mandate").toString(), "server"));
    }

    public Path jars() {
        return home.resolve("lib");
    }
}
