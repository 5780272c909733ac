package io.mandate.demo;

import io.mandate.election.Term;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A ledger without a guard, as most programs write files: trusting that only the leader writes. */
public record PlainFileLedger(Path file) implements Ledger {
    @Override
    public Snapshot read() throws IOException {
        return new Snapshot(Files.exists(file) ? Files.readString(file) : "", "");
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) throws IOException {
        Files.writeString(file, seen.with(line));
        return true;
    }
}
