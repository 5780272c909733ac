package io.mandate.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NonBlockingOutputTest {
    @Test
    void anOutputThatHangsBlocksNobodyAndGetsWhatWasKeptAndTheNumberOfTheRest() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        ByteArrayOutputStream disk = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                resumed.join();
            }
        };
        NonBlockingOutput output = NonBlockingOutput.to(disk);
        String line = "x".repeat(NonBlockingOutput.WAITING_BYTES_MAX / 4);
        for (int i = 0; i < 7; i++) {
            output.write(line.getBytes(StandardCharsets.UTF_8), 0, line.length());
        }

        resumed.complete(null);
        output.drain(50_000);

        assertThat(disk.toString(StandardCharsets.UTF_8).replace(line, "line "))
                .isEqualTo("line line line line log-lines-dropped count=3\n");
    }
}
