package io.mandate.examples;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ExamplesTest {
    private static String storeUrl = "";
    private static Node node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startNode(@TempDir Path data) throws Exception {
        storeUrl = "http://127.0.0.1:" + FreePorts.one();
        node = Node.start(NodeOptions.builder("only", data)
                .listenClientUrls(List.of(URI.create(storeUrl)))
                .listenPeerUrl(URI.create("http://127.0.0.1:" + FreePorts.one()))
                .build());
        node.ready().get(30, TimeUnit.SECONDS);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @Test
    void anApplicationRunsOnTheModulePath() throws Exception {
        List<String> command =
                List.of("-p", Example.jars("modular"), "-m", "com.example.report/com.example.report.Report");

        assertWritesReport(command, storeUrl, reportFile());
    }

    @Test
    @Tag("servers")
    void anApplicationRunsOnTheClassPathWithANodeOfItsOwn() throws Exception {
        List<String> command = List.of("-cp", Example.jars("embedded"), "com.example.embedded.Report");

        assertWritesReport(command, directory.toString());
    }

    @Test
    void anApplicationInKotlinRuns() throws Exception {
        List<String> command = List.of("-cp", Example.jars("kotlin"), "com.example.kotlin.ReportKt");

        assertWritesReport(command, storeUrl, reportFile());
    }

    @Test
    void aGuardOfOnesOwnRefusesTheEarlierLeader() throws Exception {
        try (StoreProcess plant = Example.start("own-guard", "com.example.valve.Plant", storeUrl)) {
            assertThat(Example.awaitOutput(plant, " %")).contains("write to the valve refused", "is at 30 %");
        }
    }

    @Test
    @Tag("servers")
    void consumersCountEachNumberOnceThoughOneIsKilled() throws Exception {
        try (StoreProcess one = consumer("one");
                StoreProcess two = consumer("two")) {
            Example.awaitOutput(one, "consumes partition");
            Example.awaitOutput(two, "consumes partition");
            appendAndAwait("1\n2\n", "3 4");
            one.kill();
            appendAndAwait("4\n", "7 6");
        }
    }

    private StoreProcess consumer(String name) throws IOException {
        return Example.start("partitioned", "com.example.consumer.Totals", storeUrl, directory.toString(), name);
    }

    private void appendAndAwait(String numbers, String state) throws IOException {
        for (int partition = 0; partition < 4; partition++) {
            Files.writeString(
                    directory.resolve(partition + ".log"),
                    numbers,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            Path total = directory.resolve(partition + ".total");
            eventually(
                    total + " is " + state,
                    () -> Files.exists(total) && Files.readString(total).equals(state));
        }
    }

    @Test
    void aModuleThatNamesAnInternalTypeDoesNotCompile() throws Exception {
        Path module = Files.writeString(
                directory.resolve("module-info.java"), "module com.example.curious { requires io.mandate.election; }");
        Path user = Files.writeString(
                directory.resolve("Curious.java"),
                "package com.example.curious; import io.mandate.election.internal.TermAccess; class Curious {}");

        StringWriter output = new StringWriter();
        PrintWriter printed = new PrintWriter(output, true);
        int exitCode = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        printed,
                        printed,
                        "-p",
                        Example.jars("modular"),
                        "-d",
                        directory.toString(),
                        module.toString(),
                        user.toString());

        assertThat(exitCode).isEqualTo(1);
        assertThat(output.toString())
                .contains("package io.mandate.election.internal is not visible")
                .contains("1 error");
    }

    private void assertWritesReport(List<String> application, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(application);
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS))
                    .as("ended in time")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(output).content().containsPattern("report-2026-11, written with fencing token [1-9][0-9]*");
        assertThat(process.exitValue()).isZero();
        assertThat(directory.resolve("report.txt")).hasContent("All is well.");
    }

    private String reportFile() {
        return directory.resolve("report.txt").toString();
    }
}
