package io.mandate.verify.nemesis.application;

import io.mandate.verify.nemesis.worker.Reporter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reads the files that the instances' {@link Reporter}s write, while they grow. */
final class Events {
    private final Path directory;
    private final Map<Path, Long> bytesRead = new HashMap<>();
    private final Map<String, Testimony> byResource = new HashMap<>();

    Events(Path directory) {
        this.directory = directory;
    }

    Testimony of(String resource) {
        return byResource.computeIfAbsent(resource, unseen -> new Testimony());
    }

    /** The processes that have begun to report. */
    int instances() {
        return bytesRead.size();
    }

    void readOn() {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + Reporter.SUFFIX)) {
            for (Path file : files) {
                try (InputStream in = Files.newInputStream(file)) {
                    in.skipNBytes(bytesRead.getOrDefault(file, 0L));
                    String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
                    String whole = text.substring(0, text.lastIndexOf('\n') + 1);
                    bytesRead.merge(file, (long) whole.length(), Long::sum);
                    whole.lines()
                            .map(line -> line.split(" ", -1))
                            .forEach(words -> of(words[1]).add(words));
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
