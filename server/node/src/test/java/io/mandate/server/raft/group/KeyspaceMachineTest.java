package io.mandate.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.proposal.TestBatches;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyspaceMachineTest {
    private final KeyspaceMachine machine = new KeyspaceMachine(KeyspaceLimits.DEFAULT);
    private final List<String> notified = new ArrayList<>();

    KeyspaceMachineTest() {
        machine.addListener(new StateMachineListener() {
            @Override
            public void applied(long term, List<Applied> batch) {
                notified.add(batch.size() + " in term " + term);
            }

            @Override
            public void restored() {
                notified.add("restored at revision " + machine.keyspace().revision());
            }
        });
    }

    private static List<Request> puts(String... keys) {
        return List.of(keys).stream().map(key -> TestBatches.put(key).request).toList();
    }

    @Test
    void eachRequestHasItsOutcome() {
        assertThat(machine.apply(7, 1, puts("a", "b"), AnswerRules.UNLIMITED))
                .extracting(Outcome::revision)
                .containsExactly(2L, 3L);
    }

    @Test
    void listenersAreNotifiedOfEverythingOnceAndByTerm() {
        machine.apply(7, 1, puts("a"), AnswerRules.UNLIMITED);
        machine.apply(8, 1, puts("b", "c"), AnswerRules.UNLIMITED);
        assertThat(notified).isEmpty();
        machine.apply(9, 2, puts("d"), AnswerRules.UNLIMITED);
        machine.publish();
        machine.publish();
        assertThat(notified).containsExactly("3 in term 1", "1 in term 2");
    }

    @Test
    void aSnapshotReplacesEverythingAfterWhatWasAppliedBefore() {
        machine.apply(7, 1, puts("a"), AnswerRules.UNLIMITED);
        machine.install(new Keyspace(KeyspaceLimits.DEFAULT));
        assertThat(notified).containsExactly("1 in term 1", "restored at revision 1");
    }
}
