package io.mandate.demo;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.file.FileVersion;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A guarded ledger: a {@link FileGuard}. */
public record FileLedger(FileGuard file) implements Ledger {
    @Override
    public Snapshot read() {
        Optional<FileVersion> version = file.read();
        return new Snapshot(
                version.map(FileVersion::text).orElse(""),
                Long.toString(version.map(FileVersion::version).orElse(0L)));
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) {
        byte[] content = seen.with(line).getBytes(StandardCharsets.UTF_8);
        return file.write(term, Long.parseLong(seen.version()), content) instanceof GuardedWrite.Written;
    }
}
