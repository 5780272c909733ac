package io.mandate.cli.guard;

import io.mandate.cli.environment.CallerEnvironment;
import io.mandate.cli.exit.SettingException;
import io.mandate.election.guard.GuardException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code mandate guard update}. */
@Command(
        name = "update",
        description = {
            "Read, change and write a guarded file in one step.",
            "",
            "The command gets the content as its input. If it succeeds, its output becomes the new content. It runs "
                    + "again if another writer was faster, and must not write to the file itself."
        },
        footer = {
            "",
            "Exit codes: 0 written, or done before; 1 not the version of --if-version; 3 the command or the disk "
                    + "failed; 6 the term is stale.",
            "",
            "For instance:  mandate guard update stock.txt -- sed /sold/d"
        },
        mixinStandardHelpOptions = true)
final class UpdateCommand implements Callable<Integer> {
    @Mixin
    private GuardedFile file;

    @Mixin
    private FileChange change;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The filter and its arguments, after --.")
    private List<String> command;

    @Override
    public Integer call() {
        return change.apply(file, file.term(), draft -> filtered(draft.bytes()));
    }

    private byte[] filtered(byte[] content) throws IOException, InterruptedException {
        Process filter = start();
        try {
            Thread feeder = new Thread(() -> feed(filter, content), "mandate-guard-input");
            feeder.setDaemon(true);
            feeder.start();
            byte[] output = file.content(filter.getInputStream());
            int exitCode = filter.waitFor();
            if (exitCode != 0) {
                throw GuardException.nothingWritten(
                        file.path().toString(), command.getFirst() + " ended with exit code " + exitCode, null);
            }
            return output;
        } finally {
            filter.destroyForcibly();
        }
    }

    private Process start() {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        CallerEnvironment.restore(builder);
        try {
            return builder.start();
        } catch (IOException notStarted) {
            throw new SettingException("nothing was written: " + notStarted.getMessage());
        }
    }

    private static void feed(Process filter, byte[] content) {
        try (OutputStream input = filter.getOutputStream()) {
            input.write(content);
        } catch (IOException notRead) {
            // A command need not read its input; its exit code decides.
        }
    }
}
