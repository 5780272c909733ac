package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SnippetsTest {
    @Test
    void everySnippetCompilesWithTheImportsOnItsPage() throws IOException {
        List<Page> pages = Project.MANUAL.stream()
                .filter(page -> !page.path().startsWith(RecipesTest.PAGES))
                .toList();

        assertThat(Snippets.faultsOf(pages))
                .as("the class comment of Snippets says what a snippet may assume")
                .isEmpty();
    }

    @Test
    void aMissingImportOrDeclarationAndADeprecatedCallAreFaults() throws IOException {
        Page fragments = new Page("a.md", """
                <!-- given: String declared; -->
                ```java
                Election.on(store).name(declared);
                declared.concat(undeclared);
                new java.util.Date().getYear();
                ```
                """);
        Page program = new Page("b.md", """
                ```java
                public class Program {
                    public static void main(String[] arguments) {
                        Duration.ofSeconds(1);
                    }
                }
                ```
                """);

        assertThat(Snippets.faultsOf(List.of(fragments, program)))
                .map(fault -> fault.substring(0, fault.indexOf(": ")))
                .containsExactlyInAnyOrder("a.md:3", "a.md:4", "a.md:5", "b.md:4");
    }
}
