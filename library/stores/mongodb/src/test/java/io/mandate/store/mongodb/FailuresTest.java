package io.mandate.store.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoClientException;
import com.mongodb.MongoException;
import com.mongodb.MongoTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailuresTest {
    private static String reason(Throwable failure) {
        return Failures.reason(failure, "app", Duration.ofSeconds(2));
    }

    @Test
    void aServerAloneIsNotToldToTurnRetriesOff() {
        MongoException answer =
                new MongoException(20, "Transaction numbers are only allowed on a replica set member or mongos");

        assertThat(reason(new MongoClientException("Please add retryWrites=false", answer)))
                .contains("--replSet")
                .doesNotContain("retryWrites");
    }

    @Test
    void aSetThatWasNotInitiatedIsNamed() {
        assertThat(reason(new MongoTimeoutException("servers=[{address=a:1, type=REPLICA_SET_GHOST}]")))
                .contains("rs.initiate()");
        assertThat(reason(new MongoTimeoutException("servers=[{address=a:1, type=UNKNOWN}]")))
                .contains("replicaSet is the set's name");
    }
}
