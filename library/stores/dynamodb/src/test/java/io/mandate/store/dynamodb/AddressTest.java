package io.mandate.store.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses and options, which are read without a connection. */
class AddressTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "dynamodb:mandate",
                "dynamodb:my.table_1?region=eu-central-1",
                "dynamodb:mandate?region=eu-central-1&endpoint=http://127.0.0.1:8000",
                "dynamodb:mandate?endpoint=https%3A%2F%2Fdynamodb.example%2F"
            })
    void addressesAreOpenedWithoutAConnection(String address) {
        try (LeaseStore store = Stores.open(address)) {
            assertThat(store.guarantees().store()).startsWith("DynamoDB table m");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "dynamodb: | '' is no name of a table: choose 3 to 255 letters",
                "dynamodb://mandate | '//mandate' is no name of a table: choose 3 to 255 letters",
                "dynamodb:mandate?zone=a | has a wrong parameter 'zone': write region",
                "dynamodb:mandate?region | has a wrong parameter 'region': write region",
                "dynamodb:mandate?endpoint=127.0.0.1:8000 | has a wrong parameter 'endpoint': write region",
                "dynamodb:mandate?endpoint=http://me:secret@host | has a wrong parameter 'endpoint': write region"
            })
    void wrongAddressesAreRefusedWithTheRightForm(String address, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Stores.open(address))
                .withMessageContaining(message)
                .satisfies(refused -> assertThat(refused.getMessage()).doesNotContain("secret"));
    }

    @Test
    void optionsAreBetweenTheirBounds() {
        DynamoDbOptions options = DynamoDbOptions.of("mandate");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.withTimeout(Duration.ofMillis(99)))
                .withMessage("a timeout of PT0.099S for DynamoDB is not between PT0.1S and PT1M: choose another one");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.withPollPauseMin(Duration.ofSeconds(61)))
                .withMessageContaining("a pause between polls of PT1M1S");
    }
}
