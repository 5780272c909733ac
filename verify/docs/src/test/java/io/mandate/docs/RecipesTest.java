package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The code of each recipe is copied from {@code examples/recipes}, whose tests run it. */
class RecipesTest {
    static final String PAGES = "docs/library/recipes/";

    @Test
    void eachBlockOfARecipeIsInTheExamples() {
        String examples = Project.FILES.stream()
                .filter(file -> file.startsWith("examples/recipes/src/main/"))
                .map(Project::read)
                .map(RecipesTest::withoutSpaces)
                .collect(Collectors.joining());
        List<Passage> blocks = Project.MANUAL.stream()
                .filter(page -> page.path().startsWith(PAGES))
                .flatMap(page -> page.blocks("java"::equals))
                .toList();

        assertThat(blocks).isNotEmpty();
        assertThat(blocks.stream().filter(block -> !examples.contains(withoutSpaces(block.text()))))
                .as("blocks that differ from examples/recipes")
                .isEmpty();
    }

    private static String withoutSpaces(String code) {
        return code.replaceAll("\\s", "");
    }
}
