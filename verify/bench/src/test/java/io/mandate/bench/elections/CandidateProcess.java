package io.mandate.bench.elections;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A host in a process of its own, which leads until it is killed. */
final class CandidateProcess {
    /** What it prints when it leads. */
    static final String LEADS = "leads";

    private CandidateProcess() {}

    /** The command that starts such a process. */
    static List<String> command(Library library, String address, String election) {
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
                election);
    }

    public static void main(String[] args) throws Exception {
        Host host = Library.valueOf(args[0]).connect(args[1]);
        var unused = host.campaign(args[2], () -> System.out.println(LEADS));
        // Until a signal ends the process.
        new CountDownLatch(1).await();
    }
}
