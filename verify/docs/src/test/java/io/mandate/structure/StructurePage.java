package io.mandate.structure;

import java.util.SortedSet;

/** A {@link Structure} as Markdown with Mermaid diagrams, which GitHub renders. */
final class StructurePage {
    private static final String HEAD = """
            # Structure

            `./dev structure` draws this page from the compiled classes, and a test compares the two.
            [ARCHITECTURE.md](../../ARCHITECTURE.md) says what each part is for. Small modules have no diagram.

            An arrow points from a part to one that it uses. Where a longer way leads to the same part, the direct arrow
            is left out. A dotted arrow runs back: it closes a cycle. `types` are those classes of `io.mandate.election`
            that the packages below it use, such as `Term`.

            """;

    /** A module with fewer packages is understood without a diagram. */
    private static final int PACKAGES_MIN = 5;

    private StructurePage() {}

    static String of(Structure structure) {
        StringBuilder page = new StringBuilder(HEAD).append("## Modules\n\n");
        draw(page, structure.modules(), "");
        structure.packagesByModule().forEach((module, packages) -> {
            if (packages.parts().size() >= PACKAGES_MIN) {
                page.append("\n## Packages of `").append(module).append("`\n\n");
                draw(page, packages, commonPrefix(packages.parts()));
            }
        });
        return page.toString();
    }

    private static void draw(StringBuilder page, Dependencies dependencies, String prefix) {
        page.append("```mermaid\nflowchart TD\n");
        for (String part : dependencies.parts()) {
            String name = part.equals(prefix) ? part : part.substring(prefix.isEmpty() ? 0 : prefix.length() + 1);
            page.append("  ").append(id(part)).append("[\"").append(name).append("\"]\n");
        }
        draw(page, dependencies.drawn(), "-->");
        draw(page, dependencies.runningBack(), "-.->");
        page.append("```\n");
    }

    private static void draw(StringBuilder page, SortedSet<Arrow> arrows, String line) {
        for (Arrow arrow : arrows) {
            page.append("  ").append(id(arrow.from())).append(' ').append(line).append(' ');
            page.append(id(arrow.to())).append('\n');
        }
    }

    private static String id(String part) {
        return part.replaceAll("[^A-Za-z0-9]", "_");
    }

    /** The package that has all others below it; empty if there is none. */
    private static String commonPrefix(SortedSet<String> packages) {
        String first = packages.first();
        return packages.stream().allMatch(name -> name.equals(first) || name.startsWith(first + ".")) ? first : "";
    }
}
