package io.mandate.store.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a process says that has nothing but Java. */
@Tag("servers")
class BareEnvironmentTest {
    @TempDir
    private Path home;

    private String run(String region) throws IOException {
        ProcessBuilder process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BareProcess.class.getName(),
                        region)
                .redirectErrorStream(true);
        process.environment().clear();
        process.environment().put("HOME", home.toString());
        process.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        return new String(process.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void aMissingRegionIsNamed() throws IOException {
        assertThat(run(""))
                .contains("DynamoDB table mandate did not describe the table: Unable to load region; set AWS_REGION,"
                        + " or name the region in the address");
    }

    @Test
    void missingCredentialsAreNamed() throws IOException {
        assertThat(run("eu-central-1"))
                .contains(
                        "no credentials for AWS came from the role of this host (", "give this process a role or keys");
    }
}
