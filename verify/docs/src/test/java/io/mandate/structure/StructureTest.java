package io.mandate.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StructureTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path PAGE = ROOT.resolve("docs/internals/structure.md");

    private static Structure structure;

    @BeforeAll
    static void read() {
        structure = Structure.of(ROOT);
        System.out.println(structure);
    }

    @Test
    void thePageShowsTheCode() throws IOException {
        String page = StructurePage.of(structure);
        if (Boolean.getBoolean("structure.rewrite")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE))
                .as("the code has changed: run ./dev structure and look at what it changes in %s", PAGE)
                .isEqualTo(page);
    }

    @Test
    void noArrowRunsBack() {
        assertThat(structure.modules().runningBack()).as("between modules").isEmpty();
        Map<String, Set<Arrow>> back = new TreeMap<>();
        structure.packagesByModule().forEach((module, packages) -> back.put(module, packages.runningBack()));
        assertThat(back)
                .allSatisfy((module, arrows) -> assertThat(arrows).as(module).isEmpty());
    }

    @Test
    void noCycleWithinAPackageOfTheLibraryHasMoreThanThreeClasses() {
        assertThat(structure.classesOfLibrary())
                .containsKeys("election.internal.jobs.driver", "election.guard.jdbc", "store.kubernetes", "spring.boot")
                .allSatisfy((name, classes) -> {
                    System.out.println(name + ": " + classes.parts().size() + " classes, cycles " + classes.cycles());
                    assertThat(classes.cycles())
                            .as(name)
                            .allSatisfy(cycle -> assertThat(cycle).hasSizeLessThanOrEqualTo(3));
                });
    }

    @Test
    void commonModulesDependOnNeitherProduct() {
        assertThat(structure.modules().parts()).contains("common/tls");
        assertThat(structure.modules().arrows())
                .filteredOn(arrow -> arrow.from().startsWith("common/"))
                .allMatch(arrow -> arrow.to().startsWith("common/"));
    }
}
