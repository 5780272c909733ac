package io.mandate.cli.supervise;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real processes without the run's id, seen through the host's /proc or through an imitation. */
@Tag("integration")
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class ProcessTreeTest {
    /** Above the largest id that Linux gives. */
    private static final long WORKER = 5_000_000;

    private final String run = UUID.randomUUID().toString();
    private final List<ProcessHandle> started = new ArrayList<>();

    @TempDir
    private Path proc;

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

    private static void goOn(Process script) throws IOException {
        script.getOutputStream().write('\n');
        script.getOutputStream().flush();
    }

    private LinuxProcesses imitation(String mountOptions) throws IOException {
        write("self/stat", ProcessHandle.current().pid() + " (java) R");
        write("self/mounts", "proc /proc proc " + mountOptions + " 0 0\n");
        return new LinuxProcesses(proc);
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(proc.resolve(name).getParent());
        Files.writeString(proc.resolve(name), content);
    }

    private void show(long pid, String state, long parent, int threads, long startTicks) throws IOException {
        String middle = " 1 1" + " 0".repeat(13) + " ";
        write(pid + "/stat", pid + " (a) b) " + state + " " + parent + middle + threads + " 0 " + startTicks + " 0\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProcessIsFollowedWhenItsParentHasEnded(boolean onLinux) throws Exception {
        Process command = start("setsid sleep 1000 & echo $!; read line");
        long worker = printed(command);
        ProcessTree tree = onLinux ? ProcessTree.of(command, run) : new Descendants(command);
        assertThat(tree.running()).containsExactlyInAnyOrder(command.pid(), worker);

        goOn(command);
        command.waitFor();

        assertThat(tree.running()).containsExactly(worker);
        tree.signal(worker, false);
        eventually(
                "it has ended",
                () -> LinuxProcesses.ofHost()
                        .status(worker)
                        .map(ProcessStatus::ended)
                        .orElse(true));
    }

    @Test
    void aProcessThatWasNeverSeenWithItsParentIsFoundByItsSession() throws Exception {
        Process command = start("setsid sh -c 'echo $$; read line; sleep 1000 & echo $!'; read line");
        long leader = printed(command);
        ProcessTree tree = ProcessTree.of(command, run);
        assertThat(tree.running()).contains(leader);

        goOn(command);
        long worker = printed(command);
        goOn(command);
        command.waitFor();

        assertThat(tree.running()).containsExactly(worker);
        assertThat(tree.followed()).containsOnlyKeys(leader, worker);
        tree.signal(worker, true);
        eventually("none is left", () -> tree.running().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hiddenProcessesAreFollowedAndSignalledThroughTheKernel(boolean isMounted) throws Exception {
        Process command = start("exec setsid sh -c 'sleep 1000 & echo $!; read line'");
        long worker = printed(command);
        LinuxProcesses hiding = isMounted ? imitation("rw,hidepid=invisible") : new LinuxProcesses(proc.resolve("no"));
        ProcessTree tree = new LinuxProcessTree(command, run, hiding);
        assertThat(hiding.showsAll()).isFalse();
        assertThat(tree.running()).contains(command.pid());

        tree.signal(command.pid(), false);
        assertThat(command.waitFor()).isEqualTo(143);

        assertThat(tree.running()).containsExactly(-command.pid());
        tree.signal(-command.pid(), true);
        eventually(
                "it has ended",
                () -> LinuxProcesses.ofHost()
                        .status(worker)
                        .map(ProcessStatus::ended)
                        .orElse(true));
    }

    @Test
    void aZombieRunsWhileItHasOtherThreadsAndALaterProcessWithItsIdIsAStranger() throws Exception {
        Process command = start("read line");
        show(command.pid(), "S", 1, 1, 100);
        show(WORKER, "Z", command.pid(), 2, 101);
        ProcessTree tree = new LinuxProcessTree(command, run, imitation("rw"));
        assertThat(tree.running()).containsExactlyInAnyOrder(command.pid(), WORKER);

        show(WORKER, "S", 1, 1, 102);

        assertThat(tree.running()).containsExactly(command.pid());
    }

    @Test
    void aProcessThatCannotBeReadStillRuns() throws Exception {
        Process command = start("read line");
        long worker = start("exec sleep 1000").pid();
        show(command.pid(), "S", 1, 1, 100);
        show(worker, "S", command.pid(), 1, 101);
        ProcessTree tree = new LinuxProcessTree(command, run, imitation("rw"));
        assertThat(tree.running()).contains(worker);

        write(worker + "/stat", "");

        assertThat(tree.running()).contains(worker);
    }
}
