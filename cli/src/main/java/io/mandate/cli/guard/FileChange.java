package io.mandate.cli.guard;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.file.FileDraft;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.file.FileVersion;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The conditions under which a command changes a guarded file, and the change itself. */
final class FileChange {
    /** How many operation ids the file remembers, which is the maximum that the guard allows. */
    private static final int OPERATIONS_KEPT = 1_024;

    /** Aborts the guarded work without a write, if the file does not have the expected version. */
    private static final class OtherVersion extends RuntimeException {
        private static final long serialVersionUID = 1L;

        OtherVersion(String message) {
            super(message);
        }
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Option(
            names = "--once",
            paramLabel = "ID",
            description = "Write nothing if an operation with this id was done before, by whichever leader.")
    private @Nullable String operation;

    @Option(
            names = "--retention",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "7d",
            description = "How long the id of --once is kept (${DEFAULT-VALUE}), among the latest 1024.")
    private Duration retention;

    @Option(
            names = "--if-version",
            paramLabel = "N",
            description = "Write only if the file has this version; 0: if it was never written.")
    private @Nullable Long expectedVersion;

    /**
     * Writes the new content under the conditions of the options, prints the outcome, and returns the exit code.
     *
     * @param content makes the new content; it runs again if another writer was faster
     */
    int apply(GuardedFile file, Term term, GuardedWork<FileDraft, byte[]> content) {
        FileGuard guard = checked(file.guard());
        // The operation returns a random id. Another id in the result shows that an earlier call did the write.
        String own = UUID.randomUUID().toString();
        GuardedWork<FileDraft, String> work = draft -> {
            requireVersion(file, draft.present().map(FileVersion::version).orElse(0L));
            draft.write(content.run(draft));
            return own;
        };
        try {
            String writer = operation == null ? guard.update(term, work) : guard.once(term, operation, work);
            boolean written = writer.equals(own);
            output.print(new Fields().with("written", written), written ? "written" : "done before");
            return ExitCode.OK;
        } catch (OtherVersion conflict) {
            spec.commandLine().getErr().println("mandate: " + conflict.getMessage());
            return ExitCode.NO;
        }
    }

    private FileGuard checked(FileGuard guard) {
        if (expectedVersion != null && expectedVersion < 0) {
            throw new SettingException("--if-version " + expectedVersion + " is no version: expect 0 or more");
        }
        try {
            if (operation != null) {
                Guard.requireName("operation id", operation);
            }
            return guard.retention(retention, OPERATIONS_KEPT);
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }

    private void requireVersion(GuardedFile file, long version) {
        if (expectedVersion != null && expectedVersion != version) {
            throw new OtherVersion("nothing was written: " + file.path() + " has version " + version + ", not "
                    + expectedVersion + "; read it again");
        }
    }
}
