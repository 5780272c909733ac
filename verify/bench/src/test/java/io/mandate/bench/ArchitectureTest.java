package io.mandate.bench;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.mandate.bench", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule arrowsPointDown = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("elections")
            .definedBy("io.mandate.bench.elections")
            .layer("guards")
            .definedBy("io.mandate.bench.guards")
            .layer("spring")
            .definedBy("io.mandate.bench.spring")
            .layer("jobs")
            .definedBy("io.mandate.bench.jobs")
            .layer("billing")
            .definedBy("io.mandate.bench.billing")
            .layer("page")
            .definedBy("io.mandate.bench.page")
            .layer("bench")
            .definedBy("io.mandate.bench")
            .layer("measurement")
            .definedBy("io.mandate.bench.measurement")
            .layer("harness")
            .definedBy("io.mandate.bench.harness")
            .layer("report")
            .definedBy("io.mandate.bench.report")
            .layer("metric")
            .definedBy("io.mandate.bench.metric")
            .whereLayer("elections")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("guards")
            .mayOnlyAccessLayers("page")
            .whereLayer("spring")
            .mayOnlyAccessLayers("page")
            .whereLayer("jobs")
            .mayOnlyAccessLayers("page")
            .whereLayer("billing")
            .mayOnlyAccessLayers("page")
            .whereLayer("page")
            .mayOnlyAccessLayers("metric")
            .whereLayer("bench")
            .mayOnlyAccessLayers("measurement", "harness", "report", "metric")
            .whereLayer("measurement")
            .mayOnlyAccessLayers("harness", "metric")
            .whereLayer("harness")
            .mayOnlyAccessLayers("metric")
            .whereLayer("report")
            .mayOnlyAccessLayers("metric")
            .whereLayer("metric")
            .mayNotAccessAnyLayer();
}
