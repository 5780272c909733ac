package io.mandate.server.tls;

import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import io.mandate.tls.PrivateKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates certificate and key files, and lists all their problems, whereas a starting node stops at the first. The
 * messages are the same, and each names its file. A file that is null is skipped. Thread-safe.
 */
public final class KeyFileFaults {
    private KeyFileFaults() {}

    /** Checks a certificate and its key separately and, if both are valid, that they match. */
    public static Stream<String> ofPair(@Nullable Path certificate, @Nullable Path key) {
        List<String> alone = Stream.concat(
                        of(certificate, file -> PemFiles.read(file, Pem::certificates)),
                        of(key, file -> PemFiles.read(file, PrivateKeys::parse)))
                .toList();
        return alone.isEmpty() && key != null ? of(certificate, file -> PemFiles.keys(file, key)) : alone.stream();
    }

    /** Checks the files of the trusted CAs and of their revocation lists. */
    public static Stream<String> ofTrust(@Nullable Path authorities, @Nullable Path revoked) {
        return Stream.concat(
                of(authorities, file -> PemFiles.read(file, Pem::trust)),
                of(revoked, file -> PemFiles.readPemOrDer(file, CertificateChecks::lists)));
    }

    /** Checks only that a file can be read. */
    public static Stream<String> ofReading(Path secret) {
        return of(secret, file -> PemFiles.readBytes(file, content -> content));
    }

    private static Stream<String> of(@Nullable Path file, Consumer<Path> reader) {
        try {
            if (file != null) {
                reader.accept(file);
            }
            return Stream.empty();
        } catch (IllegalArgumentException unusable) {
            return Stream.of(String.valueOf(unusable.getMessage()));
        }
    }
}
