package io.mandate.verify.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The unpacked distribution of a release, which verify/servers/install builds from the git history. */
public record ReleasedBuild(Path home) {
    /** Returns the release that must work beside the present build. */
    public static ReleasedBuild find() {
        return in("RELEASED_MANDATE_HOME", "", "verify/servers/install");
    }

    /** Returns an earlier commit with known faults, by which a check shows that it can fail. */
    public static ReleasedBuild faulty(String commit) {
        return in("RELEASED_BUILDS", commit, "verify/servers/install --faulty");
    }

    private static ReleasedBuild in(String variable, String subdirectory, String installation) {
        String directory = System.getenv(variable);
        if (directory == null || !Files.isExecutable(Path.of(directory, subdirectory, "mandate"))) {
            throw new IllegalStateException(variable + (directory == null ? " is not set" : " is '" + directory + "'")
                    + ", and must name a directory with the launcher " + Path.of(subdirectory, "mandate")
                    + " of a release: " + installation + " builds it from the git history");
        }
        return new ReleasedBuild(
                Path.of(directory, subdirectory).toAbsolutePath().normalize());
    }

    public ServerBinary server() {
        return new ServerBinary(
                ServerKind.MANDATE, List.of(home.resolve("mandate").toString(), "server"));
    }

    public Path jars() {
        return home.resolve("lib");
    }

    /** Returns the name of the distribution's directory, which is the release's commit. */
    @Override
    public String toString() {
        return home.getFileName().toString();
    }
}
