package io.mandate.verify.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The unpacked distribution of a release, which verify/servers/install builds from the git history. */
public record ReleasedBuild(Path home) {
    private static final List<String> COMMITS = List.of("1230f2af", "771cf597", "076d16a0", "2f435b65", "e6153a92");

    /** So many of the latest releases are tested for every change, and the others every night. */
    private static final int RECENT = 1;

    /** Returns the release in {@code RELEASED_MANDATE_HOME}, for runs that have time for only one. */
    public static ReleasedBuild find() {
        return in("RELEASED_MANDATE_HOME", "");
    }

    /** Returns each release that must work beside the present build, the oldest first. */
    public static List<ReleasedBuild> all() {
        return COMMITS.stream().map(commit -> in("RELEASED_BUILDS", commit)).toList();
    }

    /** Returns the latest releases, which the tests tagged {@code servers} have time for. */
    public static List<ReleasedBuild> recent() {
        return all().subList(COMMITS.size() - RECENT, COMMITS.size());
    }

    /** Returns the releases before the {@link #recent} ones. */
    public static List<ReleasedBuild> older() {
        return all().subList(0, COMMITS.size() - RECENT);
    }

    /** Returns the release with this {@link #name}. */
    public static ReleasedBuild named(String name) {
        return all().stream()
                .filter(release -> release.name().equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(name + " is no release that is built"));
    }

    private static ReleasedBuild in(String variable, String subdirectory) {
        String directory = System.getenv(variable);
        if (directory == null || !Files.isExecutable(Path.of(directory, subdirectory, "mandate"))) {
            throw new IllegalStateException(variable + (directory == null ? " is not set" : " is '" + directory + "'")
                    + ", and must name a directory with the launcher " + Path.of(subdirectory, "mandate")
                    + " of a release: verify/servers/install builds it from the git history");
        }
        return new ReleasedBuild(
                Path.of(directory, subdirectory).toAbsolutePath().normalize());
    }

    public ServerBinary server() {
        return new ServerBinary(
                ServerKind.MANDATE, List.of(home.resolve("mandate").toString(), "server"));
    }

    /** Returns the name that UPGRADING.md gives the release. The first one, 0.0.1, is not built. */
    public String name() {
        return "0.0." + (2 + COMMITS.indexOf(toString()));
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
