package io.mandate.election;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.constructors;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.mandate.election.internal.TermState;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import java.time.Clock;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which packages may use which. No arrow runs back, so there are no cycles. */
@AnalyzeClasses(packages = "io.mandate.election", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** What a service begins with: these use the drivers, and nothing below uses them. */
    private static final DescribedPredicate<JavaClass> FACADES = belongToAnyOf(
            Election.class,
            ElectionBuilder.class,
            ElectionMove.class,
            MoveFollower.class,
            ElectionRuntime.class,
            Leadership.class,
            LeaderObservation.class,
            DistributedLock.class,
            LockHandle.class,
            Jobs.class,
            LeaderSchedule.class,
            ScheduleBuilder.class,
            RuntimeAccess.class);

    /** The other public types of the root package, which the drivers take and return, and what is behind a term. */
    private static final DescribedPredicate<JavaClass> VALUES =
            in("", ".internal").and(DescribedPredicate.not(FACADES));

    private static DescribedPredicate<JavaClass> in(String... packages) {
        return resideInAnyPackage(
                Stream.of(packages).map("io.mandate.election"::concat).toArray(String[]::new));
    }

    @ArchTest
    static final ArchRule arrowsPointDown = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitecture()
            .layer("API")
            .definedBy(FACADES.or(in(
                    ".job",
                    ".partition",
                    ".guard.*..",
                    ".spi",
                    ".internal.shared.integration",
                    ".internal.elections.runtime")))
            .layer("moves")
            .definedBy(in(".internal.moves"))
            .layer("jobs")
            .definedBy(in(".internal.jobs.."))
            .layer("JDBC guard")
            .definedBy(in(".internal.jdbc.."))
            .layer("elections")
            .definedBy(in(".internal.elections..").and(DescribedPredicate.not(in(".internal.elections.runtime"))))
            .layer("partitions")
            .definedBy(in(".internal.partitions.."))
            .layer("stores")
            .definedBy(in(".store..", ".internal.stores.."))
            .layer("base")
            .definedBy(VALUES.or(in(
                    ".guard", ".spi.*", ".internal.run", ".internal.shared", ".internal.threads", ".internal.time..")))
            .whereLayer("API")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("moves")
            .mayOnlyAccessLayers("jobs", "elections", "partitions", "stores", "base")
            .whereLayer("jobs")
            .mayOnlyAccessLayers("elections", "partitions", "stores", "base")
            .whereLayer("JDBC guard")
            .mayOnlyAccessLayers("base")
            .whereLayer("elections")
            .mayOnlyAccessLayers("stores", "base")
            .whereLayer("partitions")
            .mayOnlyAccessLayers("stores", "base")
            .whereLayer("stores")
            .mayOnlyAccessLayers("base")
            .whereLayer("base")
            .mayNotAccessAnyLayer();

    /** A guard works with a term from any store. */
    @ArchTest
    static final ArchRule guardsKnowNeitherStoresNorElections = noClasses()
            .that(in(".guard.."))
            .should()
            .dependOnClassesThat(FACADES.or(in(".store..", ".internal.stores..", ".internal.elections..")));

    @ArchTest
    static final ArchRule theDatabasesDoNotKnowEachOther = slices().matching("..internal.jdbc.fence.(*)")
            .that(DescribedPredicate.describe(
                    "are of one database", slice -> slice.getNamePart(1).matches("postgres|mysql")))
            .should()
            .notDependOnEachOther();

    @ArchTest
    static void noInternalPackageHasMoreThan20Classes(JavaClasses classes) {
        assertThat(classes.that(in(".internal..")).stream()
                        .filter(type ->
                                type.isTopLevelClass() && !type.getSimpleName().equals("package-info"))
                        .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting())))
                .allSatisfy((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(20));
    }

    /** The packages that {@link PurityTest} checks are stricter: they send no requests either. */
    @ArchTest
    static final ArchRule theQueueOnlySendsRequests = noClasses()
            .that()
            .resideInAPackage("io.mandate.election.internal.elections.queue")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Executor.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class)
            .orShould()
            .dependOnClassesThat()
            .resideInAPackage("org.slf4j..")
            .orShould()
            .callMethod(System.class, "nanoTime");

    /** Each of the two gets its token and its end from a store. A passed term is one of them, in another process. */
    @ArchTest
    static final ArchRule onlyElectionsAndTimedLocksMakeTerms = classes()
            .that()
            .implement(TermState.class)
            .should()
            .haveNameMatching(".*\\.(HeldTerm|LockTerm|PassedTerm)");

    @ArchTest
    static final ArchRule noOtherPackageCanMakeATerm = constructors()
            .that()
            .areDeclaredInClassesThat()
            .implement(TermState.class)
            .should()
            .bePackagePrivate();
}
