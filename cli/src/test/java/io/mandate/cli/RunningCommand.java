package io.mandate.cli;

import static io.mandate.testkit.Eventually.eventually;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/** A command that runs while the test continues. The test can wait for its output. */
final class RunningCommand {
    private static final long SECONDS_MAX = 60;

    /** Text that one thread writes and another one reads. */
    private static final class Screen extends Writer {
        private final StringBuilder text = new StringBuilder();

        @Override
        public synchronized void write(char[] characters, int offset, int length) {
            text.append(characters, offset, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}

        @Override
        public synchronized String toString() {
            return text.toString();
        }
    }

    private final Screen out = new Screen();
    private final Screen err = new Screen();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final CompletableFuture<Thread> thread = new CompletableFuture<>();

    private RunningCommand() {}

    static RunningCommand start(String... arguments) {
        RunningCommand running = new RunningCommand();
        Thread thread = new Thread(() -> running.exitCode.complete(running.execute(arguments)), "command");
        thread.setDaemon(true);
        thread.start();
        running.thread.complete(thread);
        return running;
    }

    /** Runs a command to its end. */
    static RunningCommand run(String... arguments) {
        RunningCommand running = new RunningCommand();
        running.exitCode.complete(running.execute(arguments));
        return running;
    }

    /** Runs a command line to which {@code command} is added as a subcommand. */
    static RunningCommand runWith(Object command, String... arguments) {
        RunningCommand running = new RunningCommand();
        running.exitCode.complete(running.execute(Main.commandLine().addSubcommand(command), arguments));
        return running;
    }

    private int execute(String... arguments) {
        return execute(Main.commandLine(arguments), arguments);
    }

    private int execute(CommandLine commandLine, String... arguments) {
        return commandLine
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }

    /** Only for a command that was {@linkplain #start started}. */
    void interrupt() {
        thread.join().interrupt();
    }

    List<String> out() {
        return out.toString().lines().toList();
    }

    String err() {
        return err.toString();
    }

    int exitCode() throws Exception {
        return exitCode.get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    void awaitOut(String text) {
        await(out, text);
    }

    void awaitErr(String text) {
        await(err, text);
    }

    private void await(Screen screen, String text) {
        eventually(
                "'" + text + "' is printed",
                () -> List.of(out(), err()),
                printed -> screen.toString().contains(text));
    }
}
