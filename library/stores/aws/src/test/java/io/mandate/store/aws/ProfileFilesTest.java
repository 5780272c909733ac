package io.mandate.store.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

class ProfileFilesTest {
    @TempDir
    Path directory;

    private Profile read(String text, String charset) throws IOException {
        Path file = Files.writeString(directory.resolve("credentials"), text, Charset.forName(charset));
        return ProfileFiles.read(file, ProfileFile.Type.CREDENTIALS)
                .profile("default")
                .orElseThrow();
    }

    @Test
    void lineEndsOfWindowsChangeNothing() throws IOException {
        assertThat(read("[default]\r\naws_access_key_id = id\r\n", "UTF-8").property("aws_access_key_id"))
                .contains("id");
    }

    @Test
    void halfAPairOfKeysIsAnIdentityButARegionIsNot() throws IOException {
        assertThat(ProfileFiles.hasIdentity(read("[default]\naws_secret_access_key = hush", "UTF-8")))
                .isTrue();
        assertThat(ProfileFiles.hasIdentity(read("[default]\nregion = eu-central-1", "UTF-8")))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            aws_access_key_id = hush       | UTF-16LE | save it as UTF-8
            aws_access_key_id hush         | UTF-8    | credentials cannot be used
            AWS_ACCESS_KEY_ID = hush       | UTF-8    | write it as aws_access_key_id
            aws_access_key_id = "hush"     | UTF-8    | quotes
            aws_access_key_id =\u00A0hush  | UTF-8    | no-break space
            """)
    void whatTheSdkWouldMisreadIsRefused(String line, String charset, String cause) {
        assertThatThrownBy(() -> ProfileFiles.hasIdentity(read("[default]\r\n" + line + "\r\n", charset)))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hush");
    }
}
