package io.mandate.election;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Clock;

/** The state machines are functions of their events and the time, so a simulation can run them in any order. */
@AnalyzeClasses(
        packages = {
            "io.mandate.election.internal.elections.session",
            "io.mandate.election.internal.elections.candidacy",
            "io.mandate.election.internal.jobs.rules",
            "io.mandate.election.internal.jobs.stored",
            "io.mandate.election.internal.jobs.machine",
            "io.mandate.election.internal.time.cron",
            "io.mandate.election.internal.partitions.membership",
            "io.mandate.election.internal.partitions.plan"
        },
        importOptions = ImportOption.DoNotIncludeTests.class)
class PurityTest {
    @ArchTest
    static final ArchRule waitsForNothingAndStartsNothing = noClasses()
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class)
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "java.util.concurrent..",
                    "java.io..",
                    "java.net..",
                    "java.nio.file..",
                    "java.nio.channels..",
                    "org.slf4j..");

    @ArchTest
    static final ArchRule readsNoClock = noClasses()
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class);
}
