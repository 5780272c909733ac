package io.mandate.verify.bank;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A few seeds of {@code ./dev bank}. */
@Tag("servers")
@Tag("rehearsal")
class BankTest {
    private static Bank bank;

    @BeforeAll
    static void open() throws Exception {
        bank = new Bank(Build.present(), Path.of("target", "branches.log"));
    }

    @AfterAll
    static void close() throws Exception {
        bank.end();
    }

    /**
     * Java and the SQL functions run side by side on each server at REPEATABLE READ, on PostgreSQL at its default, and
     * on MySQL at SERIALIZABLE, where reads lock. The last three seeds have a session guard: on MariaDB and PostgreSQL
     * at their defaults, and on a failover URL of MariaDB.
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 12, 54, 56, 66})
    void noMoneyIsLostAndTheBystanderIsNotHarmed(long seed) throws Exception {
        Round round = bank.run(seed);

        assertThat(round.faults())
                .as("%s; ./dev seed bank %d runs it again", round.plan().setup(), seed)
                .isEmpty();
    }
}
