package io.mandate.cli.supervise;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Programs of a Linux system that make a command end with its supervisor. All are optional.
 *
 * @param shell runs the {@link Watchdog}, which needs {@code /proc}
 * @param setsid starts a command in a new session
 * @param setpriv makes the kernel signal a process when its parent's thread has ended
 */
record LinuxTools(Optional<Path> shell, Optional<Path> setsid, Optional<Path> setpriv) {
    private static final LinuxTools NONE = new LinuxTools(Optional.empty(), Optional.empty(), Optional.empty());
    private static final long ANSWER_SECONDS_MAX = 5;

    static boolean isLinux() {
        return System.getProperty("os.name").equals("Linux");
    }

    /** Finds the programs on a search path; none on other systems. */
    static LinuxTools on(String searchPath) {
        return isLinux()
                ? new LinuxTools(
                        find("sh", searchPath)
                                .filter(shell -> LinuxProcesses.ofHost().isOwn()),
                        find("setsid", searchPath),
                        find("setpriv", searchPath).filter(LinuxTools::hasParentDeathSignal))
                : NONE;
    }

    private static Optional<Path> find(String name, String searchPath) {
        return List.of(searchPath.split(":")).stream()
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** BusyBox's setpriv lacks the option, as does that of util-linux before 2.33. */
    private static boolean hasParentDeathSignal(Path setpriv) {
        List<String> words = List.of(setpriv.toString(), "--pdeathsig", "KILL", "--", setpriv.toString(), "--help");
        try {
            Process tried = new ProcessBuilder(words)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            boolean answered = tried.waitFor(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            tried.destroyForcibly();
            return answered && tried.exitValue() == 0;
        } catch (IOException unusable) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * A command line that starts a command with its arguments and environment unchanged.
     *
     * @param signalAtParentsEnd the signal that the kernel sends to the command when this thread has ended, if possible
     * @param inSession whether the command starts in a new session, if possible
     */
    List<String> start(List<String> command, String signalAtParentsEnd, boolean inSession) {
        List<String> words = new ArrayList<>();
        setpriv.ifPresent(path -> words.addAll(List.of(path.toString(), "--pdeathsig", signalAtParentsEnd, "--")));
        if (inSession) {
            setsid.ifPresent(path -> words.addAll(List.of(path.toString(), "--")));
        }
        words.addAll(command);
        return words;
    }
}
