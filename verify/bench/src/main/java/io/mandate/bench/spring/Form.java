package io.mandate.bench.spring;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A way to write a job, with the libraries that it needs. */
enum Form {
    SHEDLOCK("ShedLock", "shedlock-", """
            @org.springframework.scheduling.annotation.Scheduled(cron = "${shop.cron}")
            @net.javacrumbs.shedlock.spring.annotation.SchedulerLock(name = "job#", lockAtLeastFor = "500ms")"""),
    /** Its jobs are no annotated methods: see {@link OnDbScheduler}. */
    DB_SCHEDULER("db-scheduler", "db-scheduler-", ""),
    FIRST_JOB("@LeaderOnly", Form.MANDATE, """
            @org.springframework.scheduling.annotation.Scheduled(cron = "${shop.cron}")
            @io.mandate.spring.boot.LeaderOnly"""),
    GUARDED_JOB("@GuardedJob", Form.MANDATE, """
            @io.mandate.spring.boot.GuardedJob(name = "job#", cron = "${shop.cron}", zone = "UTC",
                    missedRuns = io.mandate.election.MissedRuns.LATEST)"""),
    WITH_CONSOLE(
            "the console",
            Form.MANDATE + "|console|-web|servlet|tomcat|actuator|health|jackson-(annotations|core-3|databind-3)"
                    + "|http-converter",
            FIRST_JOB.annotations);

    private static final String MANDATE = "library/election|stores/jdbc|integrations/spring-boot/"
            + "|mandate-(election|store-jdbc|store-support|spring-boot-starter)-\\d";

    private static final Pattern COMMON = Pattern.compile("/spring-(core|context|aop|expression|beans|tx|jdbc"
            + "|boot(-autoconfigure|-jdbc|-sql|-transaction|-persistence)?)-\\d|HikariCP|/postgresql-|mysql-connector"
            + "|slf4j-api|logback-|commons-logging|micrometer-(observation|commons)|jakarta.annotation|jspecify"
            + "|bench/target");

    final String title;
    private final Pattern libraries;
    private final String annotations;

    Form(String title, String libraries, String annotations) {
        this.title = title;
        this.libraries = Pattern.compile(libraries);
        this.annotations = annotations;
    }

    /** Compiles the class {@code shop.Jobs} with so many jobs, and returns the application's class path. */
    String classPath(int jobs, Path parent) throws IOException {
        Path directory = parent.resolve(name() + "-" + jobs);
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(COMMON.asPredicate().or(libraries.asPredicate()))
                .collect(Collectors.joining(File.pathSeparator, directory + File.pathSeparator, ""));
        if (!Files.exists(directory)) {
            String methods = IntStream.range(0, jobs)
                    .mapToObj(job -> (annotations + " public void job#() { body.run(); }\n").replace("#", "" + job))
                    .collect(Collectors.joining());
            Path source =
                    Files.writeString(Files.createDirectories(directory).resolve("Jobs.java"), """
                    package shop;
                    public class Jobs {
                        private final Runnable body;
                        Jobs(io.mandate.bench.spring.Body body) { this.body = body; }
                    """ + methods + "}");
            String[] arguments = {"-proc:none", "-nowarn", "-cp", classPath, "-d", "" + directory, "" + source};
            if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments) != 0) {
                throw new IOException(source + " does not compile");
            }
        }
        return classPath;
    }
}
