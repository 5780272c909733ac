package io.mandate.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CandidateKeyTest {
    @ParameterizedTest
    @CsvSource({"a/1f,31,a", "zählen/7/1f-2,31,zählen/7", "a/-1f,-31,a", "a/1f0,31,''", "a/1f,32,''", "/1f,31,''"})
    void aKeyNamesAnElectionIfItsLastPartIsItsLease(String key, long leaseId, String election) {
        assertThat(CandidateKey.electionOf(Bytes.utf8(key), leaseId)
                        .map(name -> StandardCharsets.UTF_8.decode(name).toString()))
                .isEqualTo(Optional.of(election).filter(name -> !name.isEmpty()));
    }
}
