package io.mandate.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadingTest {
    @Test
    void theLastGoodValueStaysAndEachFaultIsReportedOnce(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("number"), "1");
        Reloading<Integer> number = new Reloading<>(List.of(file), () -> PemFiles.read(file, Integer::valueOf));
        assertThat(number.reload()).isFalse();

        Files.writeString(file, "x");
        assertThatThrownBy(number::reload).hasMessageStartingWith(file + " cannot be used");
        assertThat(number.reload()).isFalse();
        Files.delete(file);
        assertThatThrownBy(number::reload).hasMessageEndingWith("there is no such file");
        assertThat(number.get()).isEqualTo(1);

        Files.writeString(file, "2");
        assertThat(number.reload()).isTrue();
        assertThat(number.get()).isEqualTo(2);
    }
}
