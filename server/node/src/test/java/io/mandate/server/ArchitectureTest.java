package io.mandate.server;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.mandate.election.internal.shared.SharedFuture;

@AnalyzeClasses(packages = "io.mandate.server", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule onlyTheRaftPackageUsesTheCore = noClasses()
            .that()
            .resideOutsideOfPackages("io.mandate.server.raft..", "io.mandate.server.migration")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.mandate.raft");

    /** The store serves elections as it serves any client. The console shows them, and asks their owner how. */
    @ArchTest
    static final ArchRule onlyTheConsoleUsesTheElectionLibrary = noClasses()
            .that()
            .resideOutsideOfPackages("io.mandate.server.etcd.console")
            .should()
            .dependOnClassesThat(resideInAPackage("io.mandate.election..").and(not(equivalentTo(SharedFuture.class))));

    @ArchTest
    static final ArchRule onlyTheApiPackagesUseGrpcAndItsMessages = noClasses()
            .that()
            // etcd's snapshot stores keys and users as the messages of its API.
            .resideOutsideOfPackages(
                    "io.mandate.server.etcd..", "io.mandate.server.http..", "io.mandate.server.backup.etcd")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.mandate.etcdapi..", "io.grpc..");

    @ArchTest
    static final ArchRule layersDependOnLowerLayersOnly = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("node")
            .definedBy("io.mandate.server")
            .layer("metrics")
            .definedBy("io.mandate.server.metrics")
            .layer("http")
            .definedBy("io.mandate.server.http..")
            .layer("etcd")
            .definedBy("io.mandate.server.etcd..")
            .layer("watch")
            .definedBy("io.mandate.server.watch")
            .layer("lease")
            .definedBy("io.mandate.server.lease")
            .layer("comparison")
            .definedBy("io.mandate.server.comparison")
            .layer("raft")
            .definedBy(resideInAPackage("io.mandate.server.raft..").and(resideOutsideOfPackage("..raft.transport")))
            .layer("transport")
            .definedBy("io.mandate.server.raft.transport")
            .layer("log")
            .definedBy("io.mandate.server.log")
            .layer("migration")
            .definedBy("io.mandate.server.migration")
            .layer("cluster")
            .definedBy("io.mandate.server.cluster")
            .whereLayer("cluster")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("migration")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("log")
            .mayOnlyBeAccessedByLayers("raft", "migration")
            .whereLayer("node")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("metrics")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("http")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("etcd")
            .mayOnlyBeAccessedByLayers("node", "metrics")
            .whereLayer("watch")
            .mayOnlyBeAccessedByLayers("node", "metrics", "etcd")
            .whereLayer("lease")
            .mayOnlyBeAccessedByLayers("node", "metrics", "etcd")
            .whereLayer("comparison")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("raft")
            .mayOnlyBeAccessedByLayers(
                    "node", "metrics", "http", "etcd", "watch", "lease", "comparison", "migration", "cluster")
            .whereLayer("transport")
            .mayOnlyBeAccessedByLayers("raft", "node", "metrics");

    @ArchTest
    static final ArchRule arrowsOfTheClientPortPointDown = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("port")
            .definedBy("io.mandate.server.http.port")
            .layer("gateway")
            .definedBy("io.mandate.server.http.gateway")
            .layer("pages")
            .definedBy("io.mandate.server.http.pages")
            .layer("call")
            .definedBy("io.mandate.server.http.call")
            .whereLayer("port")
            .mayOnlyAccessLayers("gateway", "pages", "call")
            .whereLayer("gateway")
            .mayOnlyAccessLayers("pages", "call")
            .whereLayer("pages")
            .mayNotAccessAnyLayer()
            .whereLayer("call")
            .mayNotAccessAnyLayer();

    @ArchTest
    static final ArchRule arrowsOfTheEtcdApiPointDown = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("etcd")
            .definedBy("io.mandate.server.etcd")
            .layer("kv")
            .definedBy("io.mandate.server.etcd.kv")
            .layer("watch")
            .definedBy("io.mandate.server.etcd.watch")
            .layer("lease")
            .definedBy("io.mandate.server.etcd.lease")
            .layer("recipes")
            .definedBy("io.mandate.server.etcd.recipes")
            .layer("maintenance")
            .definedBy("io.mandate.server.etcd.maintenance")
            .layer("auth")
            .definedBy("io.mandate.server.etcd.auth")
            .layer("console")
            .definedBy("io.mandate.server.etcd.console")
            .layer("call")
            .definedBy("io.mandate.server.etcd.call")
            .whereLayer("etcd")
            .mayOnlyAccessLayers("kv", "watch", "lease", "recipes", "maintenance", "auth", "console", "call")
            .whereLayer("console")
            .mayOnlyAccessLayers("call")
            .whereLayer("auth")
            .mayOnlyAccessLayers("call")
            .whereLayer("kv")
            .mayOnlyAccessLayers("call")
            .whereLayer("watch")
            .mayOnlyAccessLayers("call")
            .whereLayer("lease")
            .mayOnlyAccessLayers("call")
            .whereLayer("recipes")
            .mayOnlyAccessLayers("call")
            .whereLayer("maintenance")
            .mayOnlyAccessLayers("call")
            .whereLayer("call")
            .mayNotAccessAnyLayer();
}
