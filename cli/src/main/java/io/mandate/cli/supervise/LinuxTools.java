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
 * @param env unblocks SIGQUIT, which a JVM before Java 20 leaves blocked in its children
 */
record LinuxTools(Optional<Path> shell, Optional<Path> setsid, Optional<Path> setpriv, Optional<Path> env) {
    private static final LinuxTools NONE =
            new LinuxTools(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    private static final String UNBLOCK_QUIT = "--default-signal=QUIT";
    private static final int JAVA_THAT_UNBLOCKS_QUIT = 20;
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
                        find("setpriv", searchPath).filter(setpriv -> accepts(setpriv, "--pdeathsig", "KILL")),
                        // Not from the search path, where installers put scripts of that name.
                        find("env", "/usr/bin")
                                .filter(env -> Runtime.version().feature() < JAVA_THAT_UNBLOCKS_QUIT
                                        && accepts(env, UNBLOCK_QUIT)))
                : NONE;
    }

    private static Optional<Path> find(String name, String searchPath) {
        return List.of(searchPath.split(":")).stream()
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** Whether a program that starts another one knows an option. BusyBox and older versions lack those used here. */
    private static boolean accepts(Path starter, String... option) {
        List<String> words = new ArrayList<>(List.of(starter.toString()));
        words.addAll(List.of(option));
        words.addAll(List.of("--", starter.toString(), "--help"));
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
        // Only before setpriv, because env would take a command whose name has an equals sign for a variable.
        env.filter(path -> setpriv.isPresent()).ifPresent(path -> words.addAll(List.of(path.toString(), UNBLOCK_QUIT)));
        setpriv.ifPresent(path -> words.addAll(List.of(path.toString(), "--pdeathsig", signalAtParentsEnd, "--")));
        if (inSession) {
            setsid.ifPresent(path -> words.addAll(List.of(path.toString(), "--")));
        }
        words.addAll(command);
        return words;
    }
}
