package io.mandate.verify.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultTest {
    @Test
    void aVoidSliceIsNotGreenAndAFindingOutweighsIt() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Result passed = new Result();
        Result empty = new Result().add("gap", "BRIDGE did not fire");
        Result failed = new Result().add("gap", "too few writes").add("finding", "STALE_READ: of key 1");

        assertThat(Result.conclude(List.of(passed, passed), nowhere)).isZero();
        assertThat(Result.conclude(List.of(passed, empty), nowhere)).isEqualTo(3);
        assertThat(Result.conclude(List.of(passed, empty, failed), nowhere)).isEqualTo(1);
    }

    @Test
    void aSliceRunsUntilItHasFinishedOnce(@TempDir Path directory) throws IOException {
        assertThatThrownBy(() -> Result.once(directory, (result, _) -> {
                    result.add("writes", 1);
                    throw new IOException("interrupted");
                }))
                .hasMessage("interrupted");
        Result.once(directory, (result, _) -> result.add("writes", 2).add("writes", 3));

        Result kept = Result.once(directory, (result, _) -> result.add("writes", 100));

        assertThat(kept.sum("writes")).isEqualTo(5);
    }

    @Test
    void aResultOfAnotherStateIsRefused(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve(Result.FILE), "state 0123456789ab\n");

        assertThatThrownBy(() -> Result.once(directory, (result, _) -> result.add("writes", 1)))
                .hasMessageContainingAll("of state 0123456789ab", "delete that directory");
    }
}
