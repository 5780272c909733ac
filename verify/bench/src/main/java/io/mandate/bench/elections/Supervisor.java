package io.mandate.bench.elections;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.bench.page.Findings;
import io.mandate.fixtures.ServedStore;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** A {@code mandate run} with default settings, whose command prints its process id and sleeps. */
final class Supervisor {
    private static final String ELECTION = "supervised";
    private static final Pattern RUNS = Pattern.compile("^runs (\\d+)\n", Pattern.MULTILINE);

    private final ServerProcess process;

    private Supervisor(String address, Path directory) throws IOException {
        List<String> command = List.of(
                System.getProperty(ServerBinary.MANDATE_LAUNCHER_PROPERTY),
                "run",
                "--store=" + address,
                "--election=" + ELECTION,
                "--ttl=" + LivingLeader.TTL.toSeconds() + "s",
                "--",
                "sh",
                "-c",
                "echo runs $$; exec sleep 600");
        process =
                ServerProcess.start("mandate run", command, directory, Files.createTempFile(directory, "run-", ".log"));
    }

    /** Each successor is the next to be stopped or killed, in turn. */
    static void measure(Findings findings, StoreKind store, int kills, Path directory) throws Exception {
        try (ServedStore running = store.start(directory);
                Host observer = Library.MANDATE.connect(running.address(), LivingLeader.TTL)) {
            Supervisor leader = new Supervisor(running.address(), directory);
            long command = leader.awaitCommand();
            for (int i = 0; i < 2 * kills; i++) {
                Supervisor next = new Supervisor(running.address(), directory);
                observer.awaitCandidates(ELECTION, 2);
                findings.add(
                        store.title,
                        "resident",
                        PagePart.megabytes("/proc/" + leader.awaitIdleReleaser() + "/status", "VmRSS"));
                boolean killed = i % 2 == 1;
                long old = command;
                ProcessHandle handle = ProcessHandle.of(leader.process.pid()).orElseThrow();
                long startNanos = System.nanoTime();
                if (killed) {
                    handle.destroyForcibly();
                } else {
                    handle.destroy();
                }
                eventually("the end of the command", () -> commandLine(old).isEmpty());
                findings.add(
                        store.title, killed ? "killed, gone" : "stopped, gone", (System.nanoTime() - startNanos) / 1e6);
                command = next.awaitCommand();
                findings.add(
                        store.title, killed ? "killed, next" : "stopped, next", (System.nanoTime() - startNanos) / 1e6);
                leader = next;
            }
            leader.process.terminate();
            leader.process.awaitExit(Duration.ofSeconds(Await.SECONDS_MAX));
        }
    }

    private long awaitCommand() {
        eventually(
                "the command in " + process.logFile(),
                () -> RUNS.matcher(process.log()).find());
        return Long.parseLong(
                RUNS.matcher(process.log()).results().findFirst().orElseThrow().group(1));
    }

    /** The releaser prints nothing. It has connected when it uses next to no CPU time. */
    private long awaitIdleReleaser() {
        ProcessHandle releaser = ProcessHandle.of(process.pid())
                .orElseThrow()
                .descendants()
                .filter(child -> commandLine(child.pid()).contains("release-when-gone"))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no releaser runs" + process.logTail()));
        eventually("an idle releaser", () -> {
            Duration before = releaser.info().totalCpuDuration().orElseThrow();
            Await.between(400, 600);
            return releaser.info()
                            .totalCpuDuration()
                            .orElseThrow()
                            .minus(before)
                            .toMillis()
                    <= 10;
        });
        return releaser.pid();
    }

    /** Empty once the process has ended, even if nobody has reaped it. */
    private static String commandLine(long pid) {
        try {
            return Files.readString(Path.of("/proc/" + pid + "/cmdline"));
        } catch (IOException gone) {
            return "";
        }
    }
}
