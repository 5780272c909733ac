package io.mandate.server.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.etcdapi.CompactionRequest;
import org.junit.jupiter.api.Test;

class AuditSubjectTest {
    @Test
    void aRevisionIsAlsoAnExactString() {
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision((1L << 53) + 1).build();

        assertThat(AuditSubject.of(request, true))
                .hasToString("{\"revision\":9007199254740993,\"revisionString\":\"9007199254740993\"}");
    }
}
