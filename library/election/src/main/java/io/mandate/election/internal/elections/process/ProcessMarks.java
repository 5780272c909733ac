package io.mandate.election.internal.elections.process;

import io.mandate.election.spi.retry.LogText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a restarted process recognise the election keys of dead processes on the same host, so that it can revoke their
 * leases instead of waiting for the TTL. Each process puts a random id, its mark, into its keys, and creates an empty
 * temporary file whose name links the mark to its process id. If the file is from the same boot and namespaces, and its
 * process has certainly ended, the keys are dead. If the file is lost, the lease simply expires.
 *
 * <p>The key itself cannot name the process: machines that were cloned from one snapshot have the same boot id, and
 * each machine would take the processes of the others for dead. Nor can the file name the lease: a restored store gives
 * the same id to another lease.
 *
 * <p>Each process reads the files once, before its first election, so no loop waits for a disk. A file lock would also
 * work across containers, but POSIX drops a lock when any code of the living process closes that file.
 *
 * @param own the mark of this process; empty for none
 * @param ended the marks of processes that had ended when this one took its mark
 */
public record ProcessMarks(String own, Set<String> ended) {
    /** For a process that has no mark and knows of no dead processes. */
    public static final ProcessMarks NONE = new ProcessMarks("", Set.of());

    private static final Logger LOG = LoggerFactory.getLogger(ProcessMarks.class);

    /**
     * The system property that enables marks. They are on by default, and any value other than "true" turns them off.
     */
    private static final String ENABLED = "io.mandate.markProcess";

    /** How many files of dead or unverifiable processes are kept. The oldest are deleted first. */
    static final int LEFTOVERS_MAX = 256;

    private static final int FILES_MAX = 10_000;

    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private static final Pattern NAME =
            Pattern.compile("\\d+\\.(?<mark>[0-9a-f]{16})\\.(?<scope>[^.]+)\\.(?<pid>\\d{1,10})\\.(?<start>\\d+)");

    private static final class OfThisProcess {
        static final ProcessMarks MARKS =
                Boolean.parseBoolean(System.getProperty(ENABLED, "true")) && !mayBeCheckpointed()
                        ? take(
                                System.getProperty("java.io.tmpdir"),
                                new ProcessTable(Path.of("/proc")),
                                ProcessHandle.current().pid())
                        : NONE;
    }

    public ProcessMarks {
        ended = Set.copyOf(ended);
    }

    /** Returns the marks of this process. The first call reads and writes files, and so may block. */
    public static ProcessMarks ofThisProcess() {
        return OfThisProcess.MARKS;
    }

    /** Whether the JVM supports checkpoints, in which case a process may be restored after it seems to have died. */
    private static boolean mayBeCheckpointed() {
        return ModuleLayer.boot().modules().stream()
                .map(Module::getPackages)
                .anyMatch(packages -> packages.contains("jdk.crac") || packages.contains("org.eclipse.openj9.criu"));
    }

    static ProcessMarks take(String temporaryDirectory, ProcessTable processes, long pid) {
        try {
            String scope = processes.scope(pid);
            Path directory = privateDirectory(temporaryDirectory, processes.user());
            Set<String> ended = findEnded(directory, processes, scope);
            String own = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
            String name =
                    System.currentTimeMillis() + "." + own + "." + scope + "." + pid + "." + processes.startTicks(pid);
            Files.createFile(directory.resolve(name)).toFile().deleteOnExit();
            return new ProcessMarks(own, ended);
        } catch (IOException | RuntimeException impossible) {
            LOG.debug("process-not-marked cause=\"{}\"", LogText.escaped(impossible.toString()));
            return NONE;
        }
    }

    /**
     * Creates the directory of this user's mark files, and checks that only this user can access it. Otherwise another
     * user could plant a file that gets a living leader's lease revoked.
     */
    private static Path privateDirectory(String parent, int user) throws IOException {
        Path directory = Path.of(parent, "mandate-processes-" + user);
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PRIVATE));
        if (!Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                        .equals(user)
                || !Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS)
                        .equals(PRIVATE)) {
            throw new IOException(directory + " is not private to user " + user);
        }
        return directory;
    }

    private static Set<String> findEnded(Path directory, ProcessTable processes, String scope) throws IOException {
        List<Path> latestFirst;
        try (Stream<Path> files = Files.list(directory)) {
            latestFirst =
                    files.limit(FILES_MAX).sorted(Comparator.reverseOrder()).toList();
        }
        Set<String> ended = new HashSet<>();
        int leftovers = 0;
        for (Path file : latestFirst) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (!name.matches()) {
                continue;
            }
            if (name.group("scope").equals(scope)) {
                if (!processes.hasEnded(Long.parseLong(name.group("pid")), name.group("start"))) {
                    continue;
                }
                ended.add(name.group("mark"));
            }
            if (++leftovers > LEFTOVERS_MAX) {
                Files.deleteIfExists(file);
            }
        }
        return ended;
    }
}
