package io.mandate.bench.elections;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A host in a process of its own, which leads until it is killed. */
final class CandidateProcess {
    /** What it prints when it leads. */
    static final String LEADS = "leads";

    private CandidateProcess() {}

    /**
     * The command that starts such a process. It leaves at SIGTERM. If it {@code halts}, it does so when a file with
     * the name of the election appears in its working directory.
     */
    static List<String> command(Library library, String address, String election, Duration ttl, boolean halts) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dlogback.configurationFile=bench-logback.xml",
                "-cp",
                System.getProperty("java.class.path"),
                CandidateProcess.class.getName(),
                library.name(),
                address,
                election,
                ttl.toString(),
                Boolean.toString(halts));
    }

    public static void main(String[] args) throws Exception {
        Host host = Library.valueOf(args[0]).connect(args[1], Duration.parse(args[3]));
        Host.Candidate candidate = host.campaign(args[2], () -> System.out.println(LEADS));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try (host) {
                candidate.close();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }));
        while (Boolean.parseBoolean(args[4])) {
            if (Path.of(args[2]).toFile().exists()) {
                Runtime.getRuntime().halt(1);
            }
            Thread.sleep(2);
        }
        // Until a signal ends the process.
        new CountDownLatch(1).await();
    }
}
