package io.mandate.server.raft.proposal;

import static io.mandate.server.raft.proposal.TestBatches.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Outcome;
import io.mandate.raft.Position;
import io.mandate.server.raft.ReplicationException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whatever the leader's response is, every forwarded request completes. */
class OutcomesCodecTest {
    private static final Position APPLIED = new Position(12, 3);
    private static final int POSITION_BYTES = 16;

    private final List<Proposal> proposals =
            Stream.generate(() -> put("k")).limit(3).toList();

    private static byte[] response() {
        List<Proposal> done = Stream.generate(() -> put("k")).limit(3).toList();
        done.get(0).complete(new Outcome.Written(7, null));
        done.get(1).fail(new ReplicationException(ReplicationException.Kind.TOO_MANY_REQUESTS, "full"));
        done.get(2).complete(new Outcome.Written(8, null));
        byte[] response = OutcomesCodec.write(done, APPLIED, 1 << 20);
        return Arrays.copyOfRange(response, 1, response.length); // after the state
    }

    private static void assertUnknown(Proposal proposal) {
        assertThat(proposal.outcome).isCompletedExceptionally();
        assertThatThrownBy(proposal.outcome::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        ReplicationException.class,
                        failed -> assertThat(failed.kind().isIndeterminate()).isTrue());
    }

    @Test
    void theOutcomesMissingInATruncatedResponseAreUnknown() {
        byte[] response = response();
        OutcomesCodec.read(ByteBuffer.wrap(response, 0, response.length - POSITION_BYTES - 1), proposals)
                .complete();
        assertThat(proposals.get(0).outcome.join()).isEqualTo(new Outcome.Written(7, null));
        assertThat(proposals.get(1).outcome).isCompletedExceptionally();
        assertUnknown(proposals.get(2));
    }

    @Test
    void outcomesWaitForTheEntryThatTheLeaderNamesAndFailuresDoNot() {
        assertThat(OutcomesCodec.read(ByteBuffer.wrap(response()), proposals).applied())
                .isEqualTo(APPLIED);
        assertThat(proposals.get(0).outcome).isNotDone();
        assertThat(proposals.get(1).outcome).isCompletedExceptionally();
    }

    @Test
    void anUnknownKindOfFailureMakesTheOutcomeUnknown() {
        byte[] response = response();
        response[0] = 99;
        OutcomesCodec.read(ByteBuffer.wrap(response), proposals);
        proposals.forEach(OutcomesCodecTest::assertUnknown);
    }
}
