package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.spi.TermText;
import io.mandate.testkit.internal.StoppedTerm;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The commands on guarded files, and the usage of {@code mandate guard functions}. */
@ResourceLock("System.in")
class GuardCommandsTest {
    private final Path file;

    GuardCommandsTest(@TempDir Path directory) {
        file = directory.resolve("ledger");
    }

    private Outcome guard(String command, long token, String... more) {
        String term = TermText.of(StoppedTerm.of("billing", "host", token));
        List<String> words = new ArrayList<>(List.of("guard", command, file.toString(), "--term", term));
        words.addAll(List.of(more));
        return Outcome.of(words.toArray(String[]::new));
    }

    private Outcome write(long token, String input, String... options) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return guard("write", token, options);
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void aStaleTermHasAnExitCodeOfItsOwnAndWritesNothing() {
        write(1, "one\n");
        FileGuard.at(file).fence(StoppedTerm.of("billing", "java", 2));

        assertThat(List.of(write(1, "late"), guard("update", 1, "--", "true"), guard("read", 1, "--fence")))
                .allSatisfy(refused -> {
                    assertThat(refused.exitCode()).isEqualTo(ExitCode.STALE);
                    assertThat(refused.err()).contains("token 1 of host", "smaller than 2");
                });
        assertThat(file).hasContent("one\n");
    }

    @Test
    void anOperationIsWrittenOnceAlsoByALaterTerm() {
        assertThat(write(1, "one\n", "--append", "--once", "a").out()).containsExactly("written");
        assertThat(write(2, "again\n", "--append", "--once", "a").out()).containsExactly("done before");
        write(2, "two\n", "--append", "--once", "b");

        assertThat(file).hasContent("one\ntwo\n");
    }

    @Test
    void aWriteUponAnotherVersionIsRefused() {
        assertThat(guard("read", 1, "--only-version").out()).containsExactly("0");
        write(1, "one", "--if-version", "0");

        assertThat(write(1, "two", "--if-version", "0").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(file).hasContent("one");
        write(1, "two", "--if-version", guard("read", 1, "--only-version").out().get(0));
        assertThat(file).hasContent("two");
    }

    @Test
    void anUpdateWritesTheOutputOfACommandThatSucceedsAndNoOther() {
        String morePipesThanOne = "a".repeat(1 << 20);
        write(1, morePipesThanOne);

        guard("update", 1, "--", "tr", "a", "b");
        Outcome failed = guard("update", 1, "--", "sh", "-c", "echo half; exit 6");

        assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(failed.err()).contains("nothing was written", "exit code 6");
        assertThat(file).hasContent(morePipesThanOne.replace('a', 'b'));
    }

    @Test
    void theFunctionsArePrintedForANamedSchema() {
        assertThat(Outcome.of("guard", "functions", "--print", "mysql", "--schema", "ops")
                        .out())
                .containsExactlyElementsOf(
                        GuardFunctions.MYSQL.script("ops").lines().toList());
    }

    @Test
    void wrongInputIsWrongUsage() {
        assertThat(List.of(
                        Outcome.of("guard", "write", file.toString(), "--term", "7"),
                        write(1, "x", "--once", ""),
                        write(1, "x", "--if-version", "-1"),
                        write(1, "x".repeat(FileGuard.CONTENT_BYTES_MAX + 1)),
                        guard("update", 1, "--", "no-such-program"),
                        Outcome.of("guard", "read", file + "-mistyped/ledger"),
                        Outcome.of("guard", "functions"),
                        Outcome.of("guard", "functions", "--print", "postgresql", "--schema", ""),
                        Outcome.of("guard", "purge", "--database", "jdbc:postgresql:unused", "--schema", ""),
                        Outcome.of("guard", "functions", "--database", "postgres://user:secret@localhost/db")))
                .allSatisfy(wrong -> {
                    assertThat(wrong.exitCode()).as(wrong.err()).isEqualTo(ExitCode.USAGE);
                    assertThat(wrong.err()).doesNotContain("secret");
                });
        assertThat(file).doesNotExist();
    }
}
