package io.mandate.server.raft;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.host.RaftDriver;
import io.mandate.server.raft.host.RaftHost;
import io.mandate.server.raft.host.StoppedNode;
import java.util.List;
import java.util.Map;

/** The packages of replication are small, their arrows point down, and the rest of the server sees few of them. */
@AnalyzeClasses(packages = "io.mandate.server", importOptions = ImportOption.DoNotIncludeTests.class)
class RaftPackagesTest {
    private static final String ROOT = "io.mandate.server.raft";
    private static final int CLASSES_MAX = 15;

    /** A package may use only those that follow it here. */
    private static final List<String> FROM_THE_TOP = List.of(
            ROOT + ".host",
            ROOT + ".placement",
            ROOT + ".membership",
            ROOT + ".group",
            ROOT + ".leader",
            ROOT + ".identity",
            ROOT + ".snapshot",
            ROOT + ".codec",
            ROOT + ".proposal",
            ROOT + ".loop",
            ROOT,
            ROOT + ".transport");

    private static final DescribedPredicate<JavaClass> REPLICATION = resideInAPackage(ROOT + "..");
    private static final DescribedPredicate<JavaClass> INNER = REPLICATION.and(resideOutsideOfPackage(ROOT));

    @ArchTest
    static void everyPackageHasItsPlaceAndAtMostFifteenClasses(JavaClasses classes) {
        Map<String, Long> sizes = classes.that(REPLICATION).stream()
                .filter(type -> type.isTopLevelClass() && !type.getName().endsWith("package-info"))
                .collect(groupingBy(JavaClass::getPackageName, counting()));
        assertThat(sizes)
                .containsOnlyKeys(FROM_THE_TOP)
                .allSatisfy((name, size) -> assertThat(size).as(name).isLessThanOrEqualTo(CLASSES_MAX));
    }

    @ArchTest
    static void everyArrowPointsDown(JavaClasses classes) {
        for (int place = 1; place < FROM_THE_TOP.size(); place++) {
            noClasses()
                    .that()
                    .resideInAPackage(FROM_THE_TOP.get(place))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(FROM_THE_TOP.subList(0, place).toArray(String[]::new))
                    .check(classes);
        }
    }

    @ArchTest
    static final ArchRule noClassesFormACycle =
            slices().assignedFrom(new SourceFiles()).should().beFreeOfCycles();

    /** Many classes are public only because another package of replication uses them. */
    @ArchTest
    static final ArchRule theServicesSeeOnlyTheRootPackage = noClasses()
            .that()
            .resideOutsideOfPackages(
                    ROOT + "..",
                    "io.mandate.server",
                    "io.mandate.server.cluster",
                    "io.mandate.server.metrics",
                    "io.mandate.server.backup",
                    "io.mandate.server.migration")
            .should()
            .dependOnClassesThat(INNER);

    @ArchTest
    static final ArchRule theNodeAndItsMetricsAlsoSeeTheHostAndItsReplicas = noClasses()
            .that()
            .resideInAnyPackage("io.mandate.server", "io.mandate.server.cluster", "io.mandate.server.metrics")
            .should()
            .dependOnClassesThat(INNER.and(not(belongToAnyOf(RaftHost.class, RaftReplica.class))));

    @ArchTest
    static final ArchRule aRestoreAlsoSeesTheStoppedNode = noClasses()
            .that()
            .resideInAPackage("io.mandate.server.backup")
            .should()
            .dependOnClassesThat(INNER.and(not(belongToAnyOf(StoppedNode.class))));

    /** A migration writes stored data, so it sees their formats, but nothing of a node that runs. */
    @ArchTest
    static final ArchRule nobodyElseSeesWhatRunsOnTheLoop = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + "..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            ROOT + ".placement",
                            ROOT + ".membership",
                            ROOT + ".group",
                            ROOT + ".leader",
                            ROOT + ".loop")
                    .and(not(belongToAnyOf(RaftReplica.class)))
                    .or(belongToAnyOf(RaftDriver.class)));

    /** Counts a class and those that are nested in it as one. */
    private static final class SourceFiles implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return REPLICATION.test(type)
                    ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "the source files of replication";
        }
    }
}
