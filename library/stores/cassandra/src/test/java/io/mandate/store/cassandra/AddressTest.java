package io.mandate.store.cassandra;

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
                "cassandra://cass1/app",
                "cassandra://cass1:9042,10.0.0.2,[::1],[fe80::1]:9043/app",
                "cassandra://cass1/app?consistency=SERIAL",
                "cassandra://cass1/app?consistency=LOCAL_SERIAL"
            })
    void addressesAreOpenedWithoutAConnection(String address) {
        try (LeaseStore store = Stores.open(address)) {
            assertThat(store.guarantees().store()).isEqualTo("Cassandra keyspace app");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cassandra:app",
                "cassandra://cass1",
                "cassandra://me:secret@cass1/app",
                "cassandra://cass1/app?password=secret",
                "cassandra://cass1,,cass2/app",
                "cassandra://cass1/app?consistency=QUORUM"
            })
    void wrongAddressesAreRefusedWithTheRightForm(String address) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Stores.open(address))
                .withMessage("the address of a Cassandra keyspace has another form than"
                        + " cassandra://host1,host2:9042/keyspace, which ?consistency=LOCAL_SERIAL may follow; name the"
                        + " user in MANDATE_CASSANDRA_USER and the password in MANDATE_CASSANDRA_PASSWORD");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "cassandra://cass1/ | '' is no name of a keyspace: choose 1 to 48 letters, digits and underscores",
                "cassandra://cass1/my-app | 'my-app' is no name of a keyspace",
                "cassandra://cass1:99999/app | '99999' is no port: write 1 to 65535, or nothing for 9042"
            })
    void wrongPartsOfAnAddressAreNamed(String address, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Stores.open(address))
                .withMessageContaining(message);
    }

    @Test
    void aTimeoutIsBetweenItsBounds() {
        CassandraOptions options = CassandraOptions.of("app");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.withTimeout(Duration.ofMillis(99)))
                .withMessage("a timeout of PT0.099S for Cassandra is not between PT0.1S and PT1M: choose another one");
    }

    @Test
    void namesInUpperCaseAreQuotedInCql() {
        assertThat(CassandraOptions.of("app").tableCql()).isEqualTo("app.mandate");
        assertThat(CassandraOptions.of("App").tableCql()).isEqualTo("\"App\".mandate");
    }
}
