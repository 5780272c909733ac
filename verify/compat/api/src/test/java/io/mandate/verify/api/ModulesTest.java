package io.mandate.verify.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.objectweb.asm.tree.ClassNode;

/** Which packages get into a baseline. */
class ModulesTest {
    @ParameterizedTest
    @CsvSource({
        "mandate-spring-boot-starter, io/mandate/spring/boot, true",
        "mandate-spring-boot-starter, io/mandate/spring/boot/jdbc, true",
        "mandate-spring-boot-starter, io/mandate/spring/boot/internals, true",
        "mandate-spring-boot-starter, io/mandate/spring/boot/autoconfigure, false",
        "mandate-spring-boot-starter, io/mandate/spring/boot/internal, false",
        "mandate-spring-boot-starter, io/mandate/spring/boot/internal/jpa, false",
        "mandate-spring-boot-starter-console, io/mandate/spring/boot/console, false",
        "mandate-spring-boot-starter-test, io/mandate/spring/boot/test/internal, false",
        "mandate-guard-kafka, io/mandate/guard/kafka, true",
        "mandate-guard-kafka, io/mandate/guard/kafka/internal/log, false"
    })
    void withoutAModuleDescriptorTheNameTellsWhetherAPackageIsPublic(String id, String name, boolean isPublic) {
        ClassNode type = new ClassNode();
        type.name = name + "/Type";

        assertThat(Modules.isInPublicPackage(new Build.Artifact(id, null, List.of(type)), type))
                .isEqualTo(isPublic);
    }

    /** A module's exports and the node's signatures could bring one in. */
    @Test
    void theNextBaselineHasNoInternalPackageAndNoTypeOfOne() throws IOException {
        Build build = Build.onClassPath();

        assertThat(Modules.of(build).text().lines())
                .contains("  package io.mandate.spring.boot.jdbc")
                .noneMatch(line -> line.matches(".*\\.internal\\b.*"));
        assertThat(JavaApi.of(build).text().lines())
                .contains("io.mandate.spring.boot.jdbc.TransactionalGuard")
                .noneMatch(line -> line.matches("\\S*\\.internal\\..*"));
    }
}
