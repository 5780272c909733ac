package io.mandate.election.internal.elections.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** On an imitation of /proc. */
@EnabledOnOs(OS.LINUX)
class ProcessMarksTest {
    @TempDir
    private Path proc;

    @TempDir
    private Path temporary;

    @BeforeEach
    void boot() throws IOException {
        write("sys/kernel/random/boot_id", "first-boot\n");
        write("self/mounts", "proc /proc proc rw 0 0\n");
        enter("pid", 1);
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(proc.resolve(name).getParent());
        Files.writeString(proc.resolve(name), content);
    }

    private void enter(String kind, int namespace) throws IOException {
        Path link = Files.createDirectories(proc.resolve("self/ns")).resolve(kind);
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, Path.of(kind + ":[" + namespace + "]"));
    }

    private static String status(long pid, String state, int threads, long startTicks) {
        return pid + " (a) Z (b) " + state + " 0".repeat(16) + " " + threads + " 0 " + startTicks + " 0\n";
    }

    private ProcessMarks start(long pid) throws IOException {
        write("self/stat", status(pid, "R", 20, 500));
        write(pid + "/stat", status(pid, "R", 20, 500));
        return ProcessMarks.take(temporary.toString(), new ProcessTable(proc), pid);
    }

    private String startAndKill(long pid) throws IOException {
        String mark = start(pid).own();
        Files.delete(proc.resolve(pid + "/stat"));
        Files.delete(proc.resolve(Long.toString(pid)));
        return mark;
    }

    private Path directory() throws IOException {
        return temporary.resolve("mandate-processes-" + new ProcessTable(proc).user());
    }

    @Test
    void aProcessHasEndedIfItIsGoneOrAZombieOrAnotherHasItsId() throws IOException {
        List<String> marks = List.of(startAndKill(1), start(2).own(), start(3).own());
        write("2/stat", status(2, "Z", 1, 500));
        write("3/stat", status(3, "R", 20, 501));

        assertThat(start(9).ended()).containsExactlyInAnyOrderElementsOf(marks);
    }

    @Test
    void aProcessLivesIfItIsStoppedOrHasAThreadLeftOrCannotBeRead() throws IOException {
        for (int pid = 1; pid <= 5; pid++) {
            assertThat(start(pid).own()).hasSize(16);
        }
        write("2/stat", status(2, "T", 20, 500));
        write("3/stat", status(3, "Z", 2, 500));
        write("4/stat", "");
        Files.delete(proc.resolve("5/stat"));

        assertThat(start(9).ended()).isEmpty();
    }

    @Test
    void nothingIsKnownOfOtherContainersAndMachines() throws IOException {
        startAndKill(1);
        enter("pid", 2);
        assertThat(start(2).ended()).isEmpty();

        enter("pid", 1);
        write("sys/kernel/random/boot_id", "other-boot\n");
        assertThat(start(3).ended()).isEmpty();

        write("sys/kernel/random/boot_id", "first-boot\n");
        assertThat(start(4).ended()).hasSize(1);
        enter("time", 7);
        assertThat(start(5).ended()).isEmpty();
    }

    @Test
    void aTableThatMayLackProcessesProvesNothing() throws IOException {
        startAndKill(1);
        write("2/stat", status(2, "R", 20, 500));
        assertThat(ProcessMarks.take(temporary.toString(), new ProcessTable(proc), 2))
                .isEqualTo(ProcessMarks.NONE);

        write("self/mounts", "proc /proc proc rw,hidepid=invisible 0 0\n");
        assertThat(start(3)).isEqualTo(ProcessMarks.NONE);
    }

    @Test
    void aDirectoryThatOthersCanWriteIsNotTrusted() throws IOException {
        startAndKill(1);
        Files.setPosixFilePermissions(directory(), PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(start(2)).isEqualTo(ProcessMarks.NONE);
    }

    @Test
    void aCrashLoopLeavesABoundedNumberOfFilesAndThoseOfTheLiving() throws IOException {
        String old = start(1).own();
        for (int i = 0; i < 2 * ProcessMarks.LEFTOVERS_MAX; i++) {
            Files.createFile(directory().resolve("9" + i + ".0123456789abcdef.earlier-boot.7.7"));
        }
        start(2);

        assertThat(directory().toFile().list())
                .hasSize(ProcessMarks.LEFTOVERS_MAX + 2)
                .anyMatch(name -> name.contains(old));
    }
}
