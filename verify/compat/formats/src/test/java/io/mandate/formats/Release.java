package io.mandate.formats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The builds that count as released, the oldest first. */
enum Release {
    /** Only its library has fixtures here. */
    FIRST("5c16062"),
    SECOND("1230f2af");

    /** The release that must be able to run beside the present build. */
    static final Release LATEST = SECOND;

    private final String commit;

    Release(String commit) {
        this.commit = commit;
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
