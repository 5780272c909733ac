package io.mandate.store.s3;

import static io.mandate.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Where a process gets its credentials, and what happens when they change. One process serves all tests. It knows only
 * the mocks of this class, and its default profile has keys that a skipped source would give way to.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls start() first.
class CredentialsTest {
    private static final String START_URL = "http://127.0.0.1/start";

    private static final String CONFIG = """
            [profile assumed]
            role_arn = arn:aws:iam::123456789012:role/assumed
            source_profile = default
            [profile not-assumed]
            role_arn = arn:aws:iam::123456789012:role/forbidden
            source_profile = default
            [profile signed-on]
            sso_session = company
            sso_account_id = 123456789012
            sso_role_name = signed-on
            [profile not-signed-on]
            sso_session = company
            sso_account_id = 123456789012
            sso_role_name = forbidden
            [sso-session company]
            sso_region = us-east-1
            sso_start_url = %s
            """.formatted(START_URL);

    private final S3Server bucket = new S3Server();
    private TokenService tokens;
    private Path home;
    private Process process;
    private int answers;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        home = directory;
        tokens = new TokenService();
        Files.createDirectories(home.resolve(".aws/sso/cache"));
        write(".aws/config", CONFIG);
        writeKeys("first-key");
        String session =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest("company".getBytes(UTF_8)));
        write(".aws/sso/cache/" + session + ".json", """
                {"accessToken": "token", "expiresAt": "2999-01-01T00:00:00Z"}""");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + home,
                        "-cp",
                        System.getProperty("java.class.path"),
                        CredentialsProcess.class.getName(),
                        "s3://elections?region=us-east-1&endpoint=" + Clients.url(bucket.address()))
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output").toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "HOME", home.toString(),
                        "AWS_REGION", "us-east-1",
                        "AWS_ENDPOINT_URL", tokens.url(),
                        "AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/pod",
                        "AWS_EC2_METADATA_DISABLED", "true"));
        process = builder.start();
    }

    @AfterAll
    void stop() throws InterruptedException {
        process.destroyForcibly().waitFor();
        tokens.close();
        bucket.close();
    }

    private Path write(String file, String text) throws IOException {
        Path whole = Files.writeString(home.resolve("next"), text);
        return Files.move(whole, home.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    }

    private void writeKeys(String id) throws IOException {
        write(".aws/credentials", "[default]\naws_access_key_id = " + id + "\naws_secret_access_key = secret\n");
    }

    private String say(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        eventually("the process answers", this::answers, all -> all.size() > answers);
        return answers().get(answers++).substring(CredentialsProcess.ANSWER.length());
    }

    private List<String> answers() throws IOException {
        String output = Files.readString(home.resolve("output"));
        assertThat(process.isAlive()).as(output).isTrue();
        return output.substring(0, output.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(CredentialsProcess.ANSWER))
                .toList();
    }

    private String withWebIdentity(String token) throws IOException {
        return "aws.webIdentityTokenFile=" + write("token", token);
    }

    private interface Steps {
        void run() throws IOException;
    }

    private void whileLeading(String setting, Steps steps) throws IOException {
        assertThat(say(setting)).isEqualTo("leads");
        String outcome;
        try {
            steps.run();
        } finally {
            outcome = say("resign");
        }
        assertThat(outcome).isEqualTo("has led throughout");
    }

    private void awaitRenewalWith(String id) {
        int before = bucket.writesBy(id);
        eventually("a write with the keys " + id, () -> bucket.writesBy(id) > before);
    }

    @ParameterizedTest
    @CsvSource({"assumed", "signed-on"})
    void theRoleOfAProfileIsUsed(String profile) throws IOException {
        whileLeading(
                "aws.profile=" + profile,
                () -> assertThat(bucket.writesBy(profile)).isPositive());
    }

    @ParameterizedTest
    @CsvSource({
        "not-assumed, Not authorized, aws sts get-caller-identity --profile not-assumed",
        "not-signed-on, Not authorized, aws sso login --profile not-signed-on",
        "mistyped, no credentials for profile, --profile mistyped"
    })
    void aProfileThatFailsIsNamedAndNotSkipped(String profile, String cause, String remedy) throws IOException {
        assertThat(say("aws.profile=" + profile))
                .startsWith("no credentials for AWS came from the profile " + profile)
                .contains(cause, remedy);
    }

    @Test
    void aWebIdentityThatFailsIsNamedAndNotSkipped() throws IOException {
        assertThat(say(withWebIdentity("forbidden")))
                .startsWith("no credentials for AWS came from the web identity in " + home.resolve("token"))
                .contains("Not authorized", "trust policy");
    }

    @Test
    void aTermOutlivesAStallOfStsAndTheRotationOfItsWebIdentity() throws IOException {
        // The SDK wants new keys in the last minute of the old ones, and makes all requests wait for them.
        tokens.lifetime = Duration.ofSeconds(59);
        CountDownLatch stall = new CountDownLatch(1);
        try {
            whileLeading(withWebIdentity("old-token"), () -> {
                tokens.stall = stall;
                eventually("a renewal of the keys hangs", () -> tokens.stalled.get() > 0);
                awaitRenewalWith("old-token");

                write("token", "new-token");
                stall.countDown();
                awaitRenewalWith("new-token");
            });
        } finally {
            stall.countDown();
            tokens.lifetime = Duration.ofHours(1);
        }
    }

    @Test
    void aTermOutlivesKeysThatEndBeforeTheirTime() throws IOException {
        whileLeading(withWebIdentity("revoked"), () -> {
            write("token", "replacement");
            bucket.expire("revoked");
            awaitRenewalWith("replacement");
        });
    }

    @Test
    void aFileWithAByteOrderMarkIsNamed() throws IOException {
        Path config = write(".aws/config", "\uFEFF" + CONFIG);
        try {
            assertThat(say("aws.profile=default")).contains(config.toString(), "byte order mark");
        } finally {
            write(".aws/config", CONFIG);
        }
    }

    @Test
    void aTermOutlivesTheRotationOfKeysInAFile() throws IOException {
        whileLeading("aws.profile=default", () -> {
            writeKeys("second-key");
            awaitRenewalWith("second-key");
        });
    }
}
