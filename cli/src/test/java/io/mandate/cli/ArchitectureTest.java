package io.mandate.cli;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.mandate.cli", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule whatCommandsShareKnowsNoCommandAndPointsDown = layeredArchitecture()
            .consideringOnlyDependenciesInAnyPackage("io.mandate.cli..")
            .layer("client")
            .definedBy("io.mandate.cli.client")
            .layer("connect")
            .definedBy("io.mandate.cli.connect")
            .layer("arguments")
            .definedBy("io.mandate.cli.arguments")
            .layer("environment")
            .definedBy("io.mandate.cli.environment")
            .layer("output")
            .definedBy("io.mandate.cli.output")
            .layer("logging")
            .definedBy("io.mandate.cli.logging")
            .layer("exit")
            .definedBy("io.mandate.cli.exit")
            .whereLayer("client")
            .mayOnlyAccessLayers("connect", "arguments", "output", "exit")
            .whereLayer("connect")
            .mayOnlyAccessLayers("arguments", "environment", "output", "exit")
            .whereLayer("arguments")
            .mayOnlyAccessLayers("exit")
            .whereLayer("environment")
            .mayNotAccessAnyLayer()
            .whereLayer("output")
            .mayNotAccessAnyLayer()
            .whereLayer("logging")
            .mayNotAccessAnyLayer()
            .whereLayer("exit")
            .mayNotAccessAnyLayer();
}
