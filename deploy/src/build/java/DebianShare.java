import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Copies the distribution's {@code share} as Debian's policy wants it (12.1, 12.7): with compressed manual pages and a
 * changelog. jdeb compresses only pages that are listed one by one.
 */
final class DebianShare {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.US);

    /** The field XFL of RFC 1952, which the JDK leaves empty. */
    private static final int EXTRA_FLAGS_OFFSET = 8;

    private static final byte MAXIMUM_COMPRESSION = 2;

    private DebianShare() {}

    /** Takes the source, the destination, Maven's version, the maintainer and the time of the release. */
    public static void main(String[] arguments) throws IOException {
        Path destination = Path.of(arguments[1]);
        copy(Path.of(arguments[0]), destination);
        String changelog = changelog(arguments[2], arguments[3], OffsetDateTime.parse(arguments[4]));
        write(destination.resolve("doc/mandate/changelog.gz"), gzip(changelog.getBytes(StandardCharsets.UTF_8)));
    }

    private static void copy(Path source, Path destination) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path name = source.relativize(file);
                if (name.startsWith("man")) {
                    write(destination.resolve(name + ".gz"), gzip(Files.readAllBytes(file)));
                } else {
                    write(destination.resolve(name), Files.readAllBytes(file));
                }
            }
        }
    }

    private static String changelog(String version, String maintainer, OffsetDateTime time) {
        return "mandate (" + version.replace('-', '~') + ") unstable; urgency=medium\n\n"
                + "  * CHANGELOG.md in the source code lists the changes.\n\n"
                + " -- " + maintainer + "  " + DATE.format(time) + "\n";
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        try (OutputStream output = new SmallestGzip(buffer)) {
            output.write(content);
        }
        byte[] compressed = buffer.toByteArray();
        compressed[EXTRA_FLAGS_OFFSET] = MAXIMUM_COMPRESSION;
        return compressed;
    }

    private static void write(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }

    private static final class SmallestGzip extends GZIPOutputStream {
        SmallestGzip(OutputStream output) throws IOException {
            super(output);
            def.setLevel(Deflater.BEST_COMPRESSION);
        }
    }
}
