package io.mandate.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Addresses and options, which are read without a connection. */
class AddressTest {
    @Test
    void anAddressNamesTheBucketAndPerhapsAPrefix() {
        assertThat(S3StoreProvider.options("s3:my.elections")).isEqualTo(S3Options.of("my.elections"));
        assertThat(S3StoreProvider.options("s3:elections/team/a?region=eu-central-1"))
                .isEqualTo(S3Options.of("elections").withPrefix("team/a"));
        try (LeaseStore store = Stores.open("s3:elections?endpoint=https://s3.example")) {
            assertThat(store.guarantees().store()).isEqualTo("S3 bucket elections");
        }
    }

    @Test
    void anAddressMayBeWrittenAsForTheAwsCommandLine() {
        assertThat(S3StoreProvider.options("s3://elections")).isEqualTo(S3Options.of("elections"));
        assertThat(S3StoreProvider.options("s3://elections/")).isEqualTo(S3Options.of("elections"));
        assertThat(S3StoreProvider.options("s3://elections/team/a/?endpoint=http://127.0.0.1:9000/"))
                .isEqualTo(S3Options.of("elections").withPrefix("team/a"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "s3: | '' is no name of a bucket: choose 3 to 63",
                "s3:// | '' is no name of a bucket",
                "s3:My_Elections | 'My_Elections' is no name of a bucket",
                "s3:elections//a | '/a' is no prefix for the keys of a bucket",
                "s3:elections?zone=a | has a wrong parameter 'zone': write region=eu-central-1"
            })
    void wrongAddressesAreRefusedWithTheRightForm(String address, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Stores.open(address))
                .withMessageContaining(message);
    }

    @Test
    void optionsAreBetweenTheirBounds() {
        S3Options options = S3Options.of("elections");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.withTimeout(Duration.ofMillis(99)))
                .withMessage("a timeout of PT0.099S for S3 is not between PT0.1S and PT1M: choose another one");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.withPollPauseMin(Duration.ofSeconds(61)))
                .withMessageContaining("a pause between polls of PT1M1S");
    }
}
