package io.mandate.testkit;

import io.mandate.election.guard.Guard;
import io.mandate.election.guard.file.FileDraft;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.file.FileVersion;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

class FileGuardConformanceTest extends GuardConformance<FileDraft> {
    @TempDir
    private Path directory;

    @Override
    protected Guard<FileDraft> open() {
        return FileGuard.at(directory.resolve("ledger"));
    }

    @Override
    protected void append(FileDraft file, String entry) {
        file.write(file.text() + entry + "\n");
    }

    @Override
    protected List<String> entries() {
        return FileGuard.at(directory.resolve("ledger"))
                .read()
                .map(FileVersion::text)
                .orElse("")
                .lines()
                .toList();
    }
}
