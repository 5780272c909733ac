package io.mandate.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the contributors' table of other libraries' internals complete. It reads sources, so it goes by names. */
class ForeignInternalsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern SOURCE = Pattern.compile(".*/src/main/.*\\.(java|kt)");
    private static final Pattern LISTED = Pattern.compile("`(\\w+)`");

    private static final Pattern SIGN = Pattern.compile(String.join(
            "|",
            "[ \"(<](?!io\\.mandate\\.)([a-z]\\w*\\.)+((internals?|impl|shaded)\\.|Internal[A-Z])",
            "import (static )?sun\\.|\"sun\\.(misc|nio|reflect|security)\\.|SHOW_HIDDEN_FRAMES",
            "(set|trySet|make)Accessible\\(|privateLookupIn|DirectFieldAccess|ReflectionUtils\\.find",
            "getDeclared(Field|Method|Constructor)",
            "\\.get(Method|Field)\\(\\s*\"|getClass\\(\\)\\s*\\.get(Method|Field)\\("));

    /** These reflect only on the application's own classes, or on a public API that may be absent. */
    private static final List<String> HARMLESS = List.of(
            "jobs/JobMethod",
            "outbox/SameValues",
            "runs/RunUnits",
            "spring/HandlerMethods",
            "annotations/GuardUse",
            "scan/BeanProxies",
            "scan/UnguardedWays",
            "pools/Pools",
            "internal/Proxies",
            "jdbc/PostgresDriver",
            "kubernetes/Connections");

    @Test
    void theTableNamesExactlyTheClassesThatUseThem() throws IOException {
        String page = Files.readString(ROOT.resolve("CONTRIBUTING.md"));
        List<String> listed = page.substring(page.indexOf("## Internals of other libraries"))
                .lines()
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row ->
                        LISTED.matcher(row.substring(0, row.indexOf('|', 1))).results())
                .map(name -> name.group(1))
                .toList();

        assertThat(users()).containsExactlyInAnyOrderElementsOf(listed);
    }

    private static Set<String> users() throws IOException {
        Set<String> users = new TreeSet<>();
        for (String part : List.of("library", "server", "cli", "common")) {
            for (Path file : sources(ROOT.resolve(part))) {
                if (HARMLESS.stream().noneMatch(name -> file.endsWith(name + ".java"))
                        && SIGN.matcher(Files.readString(file)).find()) {
                    users.add(file.getFileName().toString().replaceFirst("\\..*", ""));
                }
            }
        }
        return users;
    }

    /** Stays out of the output of modules, which changes while they are built. */
    private static List<Path> sources(Path path) throws IOException {
        if (!Files.isDirectory(path) || path.endsWith("target")) {
            return SOURCE.matcher(path.toUri().getPath()).matches() ? List.of(path) : List.of();
        }
        List<Path> found = new ArrayList<>();
        try (Stream<Path> children = Files.list(path)) {
            for (Path child : children.toList()) {
                found.addAll(sources(child));
            }
        }
        return found;
    }
}
