package io.mandate.bench.spring;

import io.mandate.demo.CandidateProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A running {@link Shop}. */
record Instance(CandidateProcess process, Form form, int jobs, Database database) implements AutoCloseable {
    static final String NIGHTLY = "0 0 3 1 1 *";
    static final String EACH_SECOND = "* * * * * *";

    /**
     * Returns when the application has started. One with scheduled jobs runs without the optimizing compiler, whose
     * late work would be most of its CPU time.
     */
    static Instance start(Form form, int jobs, String cron, Database database, String... more)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (jobs == 0 ? 4 : 1),
                "--enable-native-access=ALL-UNNAMED",
                "-Dlogback.configurationFile=bench-logback.xml",
                "-Dorg.springframework.boot.logging.LoggingSystem=none",
                "-cp",
                form.classPath(jobs, database.directory()),
                Shop.class.getName(),
                form.name(),
                Integer.toString(jobs),
                "--shop.cron=" + cron,
                "--spring.datasource.url=" + database.url()));
        command.addAll(List.of(more));
        Instance started = new Instance(CandidateProcess.start(form.title, command), form, jobs, database);
        started.ask("cpu");
        return started;
    }

    double ask(String question) throws InterruptedException {
        int before = process.linesSoFar();
        process.send(question);
        return Double.parseDouble(
                process.await(before, line -> line.startsWith("answer ")).substring("answer ".length()));
    }

    /** Names the figures of this instance. */
    String subject() {
        return database.product() + ", " + form.title + ", " + jobs;
    }

    @Override
    public void close() {
        process.close();
    }
}
