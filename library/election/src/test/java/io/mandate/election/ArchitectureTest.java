package io.mandate.election;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.constructors;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.mandate.election.internal.TermState;
import io.mandate.election.internal.runtime.RuntimeAccess;
import java.time.Clock;
import java.util.concurrent.Executor;

/** Which packages may use which. No arrow runs back, so there are no cycles. */
@AnalyzeClasses(packages = "io.mandate.election", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** What a service begins with: these use the drivers, and nothing below uses them. */
    @SuppressWarnings("deprecation") // The deprecated aliases have their layer too.
    private static final DescribedPredicate<JavaClass> FACADES = belongToAnyOf(
            Election.class,
            ElectionBuilder.class,
            ElectionBuilderForwards.class,
            ElectionMove.class,
            MoveFollower.class,
            RuntimeSource.class,
            ElectionRuntime.class,
            Leadership.class,
            LeaderObservation.class,
            DistributedLock.class,
            LockHandle.class,
            Jobs.class,
            LeaderSchedule.class,
            ScheduleBuilder.class,
            RuntimeAccess.class);

    /** The other public types, which the drivers take and return, with what is behind {@link Term}. */
    private static final DescribedPredicate<JavaClass> VALUES = resideInAnyPackage(
                    "io.mandate.election", "io.mandate.election.internal")
            .and(DescribedPredicate.not(FACADES));

    @ArchTest
    static final ArchRule arrowsPointDown = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("spi")
            .definedBy("io.mandate.election.spi")
            .layer("partition")
            .definedBy("io.mandate.election.partition")
            .layer("facades")
            .definedBy(FACADES)
            .layer("guard")
            .definedBy("io.mandate.election.guard.*..")
            .layer("fence")
            .definedBy("io.mandate.election.internal.fence")
            .layer("writes")
            .definedBy("io.mandate.election.internal.writes")
            .layer("loan")
            .definedBy("io.mandate.election.internal.loan")
            .layer("sql")
            .definedBy("io.mandate.election.internal.sql")
            .layer("guard types")
            .definedBy("io.mandate.election.guard")
            .layer("move")
            .definedBy("io.mandate.election.internal.move")
            .layer("origin")
            .definedBy("io.mandate.election.internal.origin")
            .layer("lock")
            .definedBy("io.mandate.election.internal.lock")
            .layer("candidate")
            .definedBy("io.mandate.election.internal.candidate")
            .layer("loop")
            .definedBy("io.mandate.election.internal.loop")
            .layer("jobmachine")
            .definedBy("io.mandate.election.internal.jobmachine")
            .layer("cron")
            .definedBy("io.mandate.election.internal.cron")
            .layer("job")
            .definedBy("io.mandate.election.internal.job")
            .layer("history")
            .definedBy("io.mandate.election.internal.history")
            .layer("candidacy")
            .definedBy("io.mandate.election.internal.candidacy")
            .layer("session")
            .definedBy("io.mandate.election.internal.session")
            .layer("schedule")
            .definedBy("io.mandate.election.internal.schedule")
            .layer("membership")
            .definedBy("io.mandate.election.internal.membership")
            .layer("plan")
            .definedBy("io.mandate.election.internal.plan")
            .layer("queue")
            .definedBy("io.mandate.election.internal.queue")
            .layer("records")
            .definedBy("io.mandate.election.store.records", "io.mandate.election.internal.records")
            .layer("checked stores")
            .definedBy("io.mandate.election.internal.store")
            .layer("store")
            .definedBy("io.mandate.election.store")
            .layer("process")
            .definedBy("io.mandate.election.internal.process")
            .layer("work")
            .definedBy("io.mandate.election.internal.work")
            .layer("time")
            .definedBy("io.mandate.election.internal.time")
            .layer("retry")
            .definedBy("io.mandate.election.spi.retry")
            .layer("drivers' answers")
            .definedBy("io.mandate.election.spi.jdbc")
            .layer("values")
            .definedBy(VALUES)
            .layer("guarded jobs")
            .definedBy("io.mandate.election.job")
            .whereLayer("guarded jobs")
            .mayOnlyAccessLayers(
                    "plan",
                    "store",
                    "job",
                    "facades",
                    "guard",
                    "writes",
                    "fence",
                    "loan",
                    "sql",
                    "work",
                    "guard types",
                    "retry",
                    "drivers' answers",
                    "values")
            .whereLayer("spi")
            .mayOnlyAccessLayers(
                    "schedule",
                    "facades",
                    "sql",
                    "guard types",
                    "job",
                    "loop",
                    "history",
                    "origin",
                    "plan",
                    "queue",
                    "checked stores",
                    "store",
                    "retry",
                    "values")
            .whereLayer("partition")
            .mayOnlyAccessLayers(
                    "facades",
                    "loop",
                    "history",
                    "origin",
                    "membership",
                    "plan",
                    "queue",
                    "checked stores",
                    "store",
                    "work",
                    "time",
                    "retry",
                    "values")
            .layer("deprecated schedules")
            .definedBy("io.mandate.election.schedule")
            .whereLayer("deprecated schedules")
            .mayOnlyAccessLayers("facades", "store", "values")
            .whereLayer("facades")
            .mayOnlyAccessLayers(
                    "move",
                    "origin",
                    "checked stores",
                    "job",
                    "lock",
                    "candidate",
                    "loop",
                    "schedule",
                    "session",
                    "store",
                    "work",
                    "values")
            .whereLayer("guard")
            .mayOnlyAccessLayers("fence", "loan", "sql", "guard types", "work", "retry", "drivers' answers", "values")
            .whereLayer("fence")
            .mayOnlyAccessLayers("sql", "guard types", "retry", "values")
            .whereLayer("writes")
            .mayOnlyAccessLayers("fence", "sql")
            .whereLayer("loan")
            .mayOnlyAccessLayers("sql")
            .whereLayer("sql")
            .mayOnlyAccessLayers("retry", "drivers' answers")
            .whereLayer("guard types")
            .mayOnlyAccessLayers("work", "retry", "values")
            .whereLayer("drivers' answers")
            .mayNotAccessAnyLayer()
            .whereLayer("move")
            .mayOnlyAccessLayers(
                    "candidacy",
                    "history",
                    "session",
                    "job",
                    "candidate",
                    "loop",
                    "origin",
                    "schedule",
                    "plan",
                    "queue",
                    "checked stores",
                    "store",
                    "work",
                    "time",
                    "retry",
                    "values")
            .whereLayer("origin")
            .mayOnlyAccessLayers("candidacy", "queue", "checked stores", "time", "store", "retry", "values")
            .whereLayer("job")
            .mayOnlyAccessLayers(
                    "plan",
                    "guard types",
                    "origin",
                    "candidate",
                    "loop",
                    "jobmachine",
                    "history",
                    "schedule",
                    "queue",
                    "checked stores",
                    "store",
                    "work",
                    "time",
                    "retry",
                    "values")
            .whereLayer("lock")
            .mayOnlyAccessLayers(
                    "origin",
                    "candidate",
                    "loop",
                    "queue",
                    "checked stores",
                    "store",
                    "work",
                    "time",
                    "retry",
                    "values")
            .whereLayer("candidate")
            .mayOnlyAccessLayers(
                    "origin",
                    "loop",
                    "history",
                    "candidacy",
                    "session",
                    "queue",
                    "checked stores",
                    "store",
                    "work",
                    "time",
                    "retry",
                    "values")
            .whereLayer("loop")
            .mayOnlyAccessLayers(
                    "origin",
                    "history",
                    "process",
                    "session",
                    "queue",
                    "checked stores",
                    "store",
                    "work",
                    "time",
                    "retry",
                    "values")
            .whereLayer("jobmachine")
            .mayOnlyAccessLayers("schedule", "store", "time", "retry", "values")
            .whereLayer("cron")
            .mayNotAccessAnyLayer()
            .whereLayer("history")
            .mayOnlyAccessLayers("queue", "checked stores", "store", "work", "time", "retry", "values")
            .whereLayer("candidacy")
            .mayOnlyAccessLayers("session", "queue", "store", "time", "retry", "values")
            .whereLayer("session")
            .mayOnlyAccessLayers("time", "retry", "values")
            .whereLayer("schedule")
            .mayOnlyAccessLayers("cron", "values", "retry")
            .whereLayer("membership")
            .mayOnlyAccessLayers("plan", "time", "retry")
            .whereLayer("plan")
            .mayOnlyAccessLayers("store")
            .whereLayer("queue")
            .mayOnlyAccessLayers("store")
            .whereLayer("records")
            .mayOnlyAccessLayers("checked stores", "store", "work", "time", "retry", "values")
            .whereLayer("checked stores")
            .mayOnlyAccessLayers("store", "work", "time", "retry")
            .whereLayer("store")
            .mayNotAccessAnyLayer()
            .whereLayer("process")
            .mayOnlyAccessLayers("retry")
            .whereLayer("work")
            .mayOnlyAccessLayers("retry")
            .whereLayer("time")
            .mayNotAccessAnyLayer()
            .whereLayer("retry")
            .mayNotAccessAnyLayer()
            .whereLayer("values")
            .mayOnlyAccessLayers("cron");

    /** The packages that {@link PurityTest} checks are stricter: they send no requests either. */
    @ArchTest
    static final ArchRule theQueueOnlySendsRequests = noClasses()
            .that()
            .resideInAPackage("io.mandate.election.internal.queue")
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
