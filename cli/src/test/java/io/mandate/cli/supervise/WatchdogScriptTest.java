package io.mandate.cli.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The watchdog's script alone. CommandProcessesTest has it with a supervisor. */
@Tag("integration")
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class WatchdogScriptTest {
    private static final Path SCRIPT =
            Path.of("src", "main", "resources", "io", "mandate", "cli", "supervise", "watchdog.sh");

    @TempDir
    private Path directory;

    private final List<ProcessHandle> started = new ArrayList<>();

    @AfterEach
    void killWhatIsLeft() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private Process start(String script) throws IOException {
        Process process = new ProcessBuilder("sh", "-c", script).start();
        started.add(process.toHandle());
        return process;
    }

    /** The process whose id a script prints. */
    private long printed(Process script) throws IOException {
        long pid = Long.parseLong(script.inputReader(StandardCharsets.UTF_8).readLine());
        started.add(ProcessHandle.of(pid).orElseThrow());
        return pid;
    }

    private static ProcessStatus status(long pid) {
        return LinuxProcesses.ofHost().status(pid).orElseThrow();
    }

    private static boolean runs(long pid) {
        return LinuxProcesses.ofHost()
                .status(pid)
                .filter(status -> !status.ended())
                .isPresent();
    }

    /** What the watchdog prints after these orders and the death of its supervisor. */
    private static String verdict(String preamble, String orders) throws IOException {
        String script = preamble + ". '" + SCRIPT.toAbsolutePath() + "'";
        Process watchdog = new ProcessBuilder("sh", "-c", script, "watchdog", UUID.randomUUID() + "", "20", "free")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (OutputStream input = watchdog.getOutputStream()) {
            input.write((orders + "\n").getBytes(StandardCharsets.UTF_8));
        }
        return new String(watchdog.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    @Test
    void aProcessIsFollowedWhenItsParentHasEnded() throws Exception {
        Process command = start("sh -c \"trap '' TERM; echo \\$\\$; exec sleep 1000\" & wait");
        long worker = printed(command);

        assertThat(verdict("", "command " + command.pid())).isEqualTo("gone");
        assertThat(runs(worker)).isFalse();
    }

    @Test
    void aProcessIsFoundByTheSessionOfOneThatTheSupervisorHasFollowed() throws Exception {
        Process command = start("exec setsid sh -c 'sleep 1000 & echo $!'");
        long worker = printed(command);
        command.waitFor();

        assertThat(verdict(
                        "",
                        "command " + command.pid() + "\nfollow "
                                + status(worker).session() + ":1"))
                .isEqualTo("gone");
        assertThat(runs(worker)).isFalse();
    }

    @Test
    void aLaterProcessWithTheIdOfAFollowedOneIsLeftAlone() throws Exception {
        long pid = start("exec sleep 1000").pid();

        assertThat(verdict(
                        "",
                        "command " + pid + "\nfollow " + pid + ":"
                                + (status(pid).startTicks() - 1)))
                .isEqualTo("gone");
        assertThat(runs(pid)).isTrue();
    }

    @Test
    void aProcessWithALineBreakInItsNameIsFound() throws Exception {
        long pid = printed(start("printf 'a) Z 1\\nb' > /proc/$$/comm; echo $$; read line"));

        assertThat(verdict("", "command " + pid)).isEqualTo("gone");
        assertThat(runs(pid)).isFalse();
    }

    @Test
    void nothingIsProvedWhereProcessesAreHidden() throws Exception {
        long pid = start("exec sleep 1000").pid();

        assertThat(verdict("set -- $* hidden; ", "command " + pid)).isEmpty();
        assertThat(runs(pid)).isFalse();
    }

    @Test
    void aSearchThatHasFailedProvesNothing() throws Exception {
        long pid = start("exec sleep 1000").pid();

        assertThat(verdict("grep() { return 127; }; ", "command " + pid)).isEmpty();
        assertThat(runs(pid)).isFalse();
    }

    @Test
    void whoIsFoundWhenTheTimeIsOverIsAskedBeforeItIsKilled() throws Exception {
        String run = UUID.randomUUID().toString();
        ProcessBuilder found = new ProcessBuilder("sh", "-c", "trap '' TERM; echo $$; while :; do sleep 0.05; done");
        found.environment().put(CommandProcesses.RUN, run);
        Path signals = directory.resolve("signals");
        Process process = found.start();
        try {
            assertThat(printed(process)).as("printed once it ignores SIGTERM").isEqualTo(process.pid());
            // No time at all: as if a busy machine had needed all of it to find the process.
            Process watchdog = new ProcessBuilder(
                            "sh",
                            "-c",
                            "kill() { echo \"$*\" >>'" + signals + "'; command kill \"$@\"; }; . '"
                                    + SCRIPT.toAbsolutePath() + "'",
                            "watchdog",
                            run,
                            "0",
                            "loose")
                    .redirectErrorStream(true)
                    .start();
            watchdog.getOutputStream().write(("command " + process.pid() + "\n").getBytes(StandardCharsets.UTF_8));
            watchdog.getOutputStream().close();
            assertThat(watchdog.waitFor(30, TimeUnit.SECONDS)).isTrue();
            assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
            List<String> ofProcess = Files.readAllLines(signals).stream()
                    .filter(signal -> signal.endsWith(" " + process.pid()))
                    .toList();
            assertThat(ofProcess).startsWith("-TERM " + process.pid()).contains("-KILL " + process.pid());
        } finally {
            process.destroyForcibly();
        }
    }
}
