package io.mandate.formats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The releases whose stored data must open, the oldest first. */
public enum Release {
    /** Only its library has fixtures here. */
    FIRST("5c16062"),
    SECOND("1230f2af"),
    THIRD("771cf597"),
    FOURTH("076d16a0"),
    FIFTH("2f435b65"),
    SIXTH("e6153a92"),
    SEVENTH("59c33af1");

    /** The only release that writes fixtures, and that must work beside the present build. */
    static final Release LATEST = SEVENTH;

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    /** This release and all later ones. */
    Stream<Release> andLater() {
        return Stream.of(values()).filter(release -> release.isAtLeast(this));
    }

    public boolean isAtLeast(Release other) {
        return compareTo(other) >= 0;
    }

    Path fixture(String name) {
        return Path.of("fixtures", commit, name);
    }

    List<String> lines(String name) throws IOException {
        return Files.readAllLines(fixture(name));
    }

    @Override
    public String toString() {
        return commit;
    }
}
