package io.mandate.server.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.AnswerBound;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.raft.group.RaftReplica;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(180)
class BoundedAnswersTest {
    @TempDir
    Path directory;

    @Test
    void aFollowersBoundRefusesAWriteOnAllMembersAlsoWhenTheyReplayIt() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000).startAll()) {
            List<Long> members = List.of(1L, 2L, 3L);
            cluster.put(0, "k", "v");
            Request delete = Request.of(new TxnOperation.DeleteRange(KeyRange.ALL, true));
            int bytes = AnswerSize.KEY_VALUE_BYTES + 2;

            Outcome refusal =
                    TestCluster.get(cluster.follower().propose(delete.with(new AnswerBound(bytes - 1, true))));
            members.forEach(cluster::stop);
            cluster.startAll();

            assertThat(refusal).isEqualTo(new Outcome.Refused(2, Outcome.Refused.Reason.ANSWER_TOO_LARGE));
            for (RaftReplica replica : cluster.all()) {
                assertThat(TestCluster.readWhileLeadersMove(replica, "k")).isEqualTo("v");
            }
            Outcome deleted = TestCluster.get(cluster.follower().propose(delete.with(new AnswerBound(bytes, true))));
            assertThat(AnswerSize.of(deleted)).isEqualTo(bytes);
        }
    }
}
