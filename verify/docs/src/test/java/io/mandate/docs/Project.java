package io.mandate.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The files of the project. It does not ask git, so the checks also run in an unpacked archive. */
final class Project {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private static final Set<String> GENERATED = Set.of("target", "node_modules");
    private static final Set<String> OUR_HIDDEN_FOLDERS = Set.of(".ci", ".github", ".mvn", ".vitepress");

    /** Only {@code ReleasedTest} reads these. Their pages are no part of today's manual. */
    private static final String RELEASED = "verify/compat/released/[^/]+/.*";

    /** Relative to the root, with slashes. */
    static final List<String> FILES =
            filesIn(ROOT).stream().filter(file -> !file.matches(RELEASED)).toList();

    static final List<Page> PAGES = FILES.stream()
            .filter(file -> file.endsWith(".md"))
            .map(file -> new Page(file, read(file)))
            .toList();

    /** The pages that describe today's product. The changelog also names what is gone. */
    static final List<Page> MANUAL =
            PAGES.stream().filter(page -> !page.path().equals("CHANGELOG.md")).toList();

    private Project() {}

    static String read(String file) {
        try {
            return new String(Files.readAllBytes(ROOT.resolve(file)), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static List<String> filesIn(Path folder) {
        List<String> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (Files.isRegularFile(entry) && !name.equals(".git")) {
                    files.add(ROOT.relativize(entry).toString().replace('\\', '/'));
                } else if (Files.isDirectory(entry) && isOurs(name)) {
                    files.addAll(filesIn(entry));
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return files;
    }

    private static boolean isOurs(String folder) {
        return folder.startsWith(".") ? OUR_HIDDEN_FOLDERS.contains(folder) : !GENERATED.contains(folder);
    }
}
