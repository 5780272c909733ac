package io.mandate.cli.guard;

import io.mandate.cli.exit.SettingException;
import io.mandate.election.Term;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.spi.TermText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that the commands on guarded files share: the file and the term. */
final class GuardedFile {
    @Parameters(index = "0", paramLabel = "FILE", description = "The guarded file. Its directory must exist.")
    private Path path;

    @Option(names = "--term", paramLabel = "TERM", description = "The writer's term (default: MANDATE_TERM).")
    private @Nullable String term;

    Path path() {
        return path;
    }

    FileGuard guard() {
        Path directory = path.toAbsolutePath().getParent();
        if (directory != null && Files.notExists(directory)) {
            throw new SettingException("there is no directory " + directory + " for " + path.getFileName()
                    + ": correct the path, or create the directory");
        }
        try {
            return FileGuard.at(path);
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }

    Term term() {
        String text = term != null ? term : System.getenv(TermText.VARIABLE);
        if (text == null) {
            throw new SettingException(TermText.VARIABLE + " is not set, and a write to " + path
                    + " needs a term: start this command under 'mandate run' or 'mandate lock'");
        }
        try {
            return TermText.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw new SettingException(String.valueOf(malformed.getMessage()));
        }
    }

    /** Reads the new content to the end of the stream, and refuses it if it is too large. */
    byte[] content(InputStream source) throws IOException {
        byte[] content = source.readNBytes(FileGuard.CONTENT_BYTES_MAX + 1);
        requireFits(content.length);
        return content;
    }

    void requireFits(int bytes) {
        if (bytes > FileGuard.CONTENT_BYTES_MAX) {
            throw new SettingException("nothing was written: " + path + " would have more than "
                    + FileGuard.CONTENT_BYTES_MAX + " bytes; keep the data in other files, and guard their names");
        }
    }
}
