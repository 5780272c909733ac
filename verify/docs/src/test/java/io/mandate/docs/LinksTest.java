package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LinksTest {
    private static final Pattern EXTERNAL = Pattern.compile("[a-z]+:.*");

    /** Not within a URL or a longer path, such as that of this module. */
    private static final Pattern DOCS_PATH = Pattern.compile("(?<![\\w/.-])(?:\\.\\./)*/?docs/[\\w./-]*\\w");

    private static final Pattern CODE_FILE =
            Pattern.compile("(.*/)?[^./]+|.*\\.(java|kt|xml|js|vue|json|ya?ml|sh|proto|properties|service|toml)");

    /** These make up pages, to test what happens to them. */
    private static final List<String> OTHER_PATHS = List.of("docs/site/test/site.test.js", "verify/docs/");

    @Test
    void everyLinkAndAnchorLeadsSomewhere() {
        assertThat(brokenLinks(Project.PAGES)).isEmpty();
    }

    @Test
    void everyPathBelowDocsThatCodeNamesExists() {
        Stream<Passage> code = Project.FILES.stream()
                .filter(CODE_FILE.asMatchPredicate())
                .filter(file -> OTHER_PATHS.stream().noneMatch(file::startsWith))
                .map(file -> new Passage(file, 1, Project.read(file)));

        assertThat(missingPaths(Stream.concat(code, Project.MANUAL.stream().flatMap(Page::code))))
                .isEmpty();
    }

    @Test
    void aMissingFileOrHeadingIsAFault() {
        Page page = new Page("README.md", """
                # The `first` one?
                [good](#the-first-one) [good](docs) [good](https://example.com/none)
                [bad](#the-second-one) ![bad](none.png)
                """);

        assertThat(brokenLinks(List.of(page)))
                .containsExactly("README.md:3: no heading for #the-second-one", "README.md:3: no file for none.png");
        assertThat(missingPaths(Stream.of(new Passage("A.java", 1, "docs/library,\n../docs/none.md."))))
                .containsExactly("A.java:2: there is no ../docs/none.md");
    }

    private static List<String> brokenLinks(List<Page> pages) {
        Map<Path, Set<String>> anchors =
                pages.stream().collect(Collectors.toMap(page -> Project.ROOT.resolve(page.path()), Page::anchors));
        List<String> faults = new ArrayList<>();
        for (Passage link : pages.stream().flatMap(Page::links).toList()) {
            if (EXTERNAL.matcher(link.text()).matches()) {
                continue;
            }
            String[] parts = link.text().split("#", 2);
            Path target = target(Project.ROOT.resolve(link.file()), parts[0]);
            if (!target.startsWith(Project.ROOT) || !Files.exists(target)) {
                faults.add(link.fault("no file for " + link.text()));
            } else if (parts.length > 1
                    && !anchors.getOrDefault(target, Set.of()).contains(parts[1])) {
                faults.add(link.fault("no heading for " + link.text()));
            }
        }
        return faults;
    }

    private static Path target(Path page, String path) {
        if (path.isEmpty()) {
            return page;
        }
        return (path.startsWith("/") ? Project.ROOT.resolve(path.substring(1)) : page.resolveSibling(path)).normalize();
    }

    private static List<String> missingPaths(Stream<Passage> code) {
        return code.filter(passage -> passage.text().contains("docs/"))
                .flatMap(passage -> passage.find(DOCS_PATH))
                .filter(path -> !exists(path.text().substring(path.text().indexOf("docs/"))))
                .map(path -> path.fault("there is no " + path.text()))
                .toList();
    }

    /** The site names a page without its ending, or with that of HTML. What a build makes need not be there. */
    private static boolean exists(String path) {
        return path.contains("/target")
                || path.contains("/node_modules")
                || Files.exists(Project.ROOT.resolve(path))
                || Files.exists(Project.ROOT.resolve(path.replaceFirst("\\.html$", "") + ".md"));
    }
}
