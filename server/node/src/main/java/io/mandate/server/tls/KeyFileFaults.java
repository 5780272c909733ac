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
 * What is wrong with files of certificates and keys, in the words with which a node would refuse the first of them.
 * Each message names its file. A file that is null has no fault. Thread-safe.
 */
public final class KeyFileFaults {
    private KeyFileFaults() {}

    /** Of a certificate and its key: each alone, and if both are sound, together. */
    public static Stream<String> ofPair(@Nullable Path certificate, @Nullable Path key) {
        List<String> alone = Stream.concat(
                        of(certificate, file -> PemFiles.read(file, Pem::certificates)),
                        of(key, file -> PemFiles.read(file, PrivateKeys::parse)))
                .toList();
        return alone.isEmpty() && key != null ? of(certificate, file -> PemFiles.keys(file, key)) : alone.stream();
    }

    /** Of the trusted authorities and their lists of revoked certificates. */
    public static Stream<String> ofTrust(@Nullable Path authorities, @Nullable Path revoked) {
        return Stream.concat(
                of(authorities, file -> PemFiles.read(file, Pem::trust)),
                of(revoked, file -> PemFiles.readPemOrDer(file, CertificateChecks::lists)));
    }

    /** Of a file with any content. */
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
