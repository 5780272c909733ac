package io.mandate.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class FailuresTest {
    private final Failures failures = new Failures("ZooKeeper", "/mandate");

    @ParameterizedTest
    @EnumSource(value = Code.class, mode = EnumSource.Mode.EXCLUDE, names = "OK")
    void everyCodeIsAFailureOfTheStore(Code code) {
        assertThat(failures.of(code, "write /mandate/keys/1")).hasMessageStartingWith("ZooKeeper ");
    }

    @ParameterizedTest
    @CsvSource({
        "THROTTLEDOP, overloaded",
        "SESSIONCLOSEDREQUIRESASLAUTH, only authenticated clients",
        "NOCHILDRENFOREPHEMERALS, choose another root",
        "UNIMPLEMENTED, 3.5"
    })
    void aCodeThatAnOperatorCanActOnHasItsRemedy(Code code, String remedy) {
        assertThat(failures.of(code, "write /mandate/keys/1")).hasMessageContaining(remedy);
    }
}
