package io.mandate.cli.manual;

import io.mandate.cli.exit.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code mandate manual}: a build step that writes the man pages and completion scripts, which a package installs below
 * {@code /usr/share}.
 */
@Command(name = "manual", hidden = true, description = "Write the man pages and the scripts for completion.")
public final class ManualCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "DIR")
    private Path directory;

    @Parameters(index = "1", paramLabel = "VERSION")
    private String version;

    /** The time of the release, in ISO 8601. Reading the clock instead would make each build differ. */
    @Parameters(index = "2", paramLabel = "TIME")
    private String time;

    @Override
    public Integer call() throws IOException {
        Topic root = new Topic(spec.root());
        // Maven's timestamp may also be in seconds since 1970, as in SOURCE_DATE_EPOCH.
        Instant released = time.matches("\\d+") ? Instant.ofEpochSecond(Long.parseLong(time)) : Instant.parse(time);
        LocalDate day = LocalDate.ofInstant(released, ZoneOffset.UTC);
        for (Topic command : root.all()) {
            write("man/man1/" + command.path("-") + ".1", ManPage.of(command, version, day));
        }
        for (Shell shell : Shell.values()) {
            write(shell.file, shell.script(root));
        }
        return ExitCode.OK;
    }

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
