package io.mandate.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.proposal.TestBatches;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyspaceMachineTest {
    private final KeyspaceMachine machine = new KeyspaceMachine(KeyspaceLimits.DEFAULT, MemoryBudget.ofHeap(64_000), 1);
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

    private void overwrite(int times) {
        for (int i = 0; i < times; i++) {
            machine.apply(7, 1, puts("k".repeat(1_000)), AnswerRules.local(0, false));
        }
    }

    private void compact() {
        machine.apply(
                7,
                1,
                List.of(Request.of(new Command.Compact(machine.keyspace().revision()))),
                AnswerRules.local(0, false));
    }

    @Test
    void dataAboveTheirShareGrowOnlyWhenSupersededHistoryIsRemoved() {
        overwrite(20);
        compact();
        overwrite(1);
        assertThat(machine.mustTrimFirst()).as("within the share").isFalse();

        overwrite(10);
        assertThat(machine.mustTrimFirst()).isTrue();
        machine.trim();
        assertThat(machine.mustTrimFirst()).isFalse();
    }

    @Test
    void historyIsAlsoRemovedFirstWhenWhatIsNotInTheSizeFillsTheHeap() {
        overwrite(5);
        compact();
        for (long lease = 1; machine.keyspace().heapBytes() <= 48_000; lease++) {
            Request grant = Request.of(new Command.LeaseGrant(lease, 60_000));
            machine.apply(7, 1, List.of(grant), AnswerRules.local(0, false));
        }
        overwrite(1);
        assertThat(machine.keyspace().sizeInQuotaBytes()).isLessThan(32_000);
        assertThat(machine.mustTrimFirst()).isTrue();
    }

    @Test
    void aSnapshotThatPinsTheHistoryKeepsEntriesWaitingUntilItIsClosed() {
        KeyspaceSnapshot pinning = machine.capture();
        overwrite(40);
        assertThat(machine.mustTrimFirst()).as("nothing is superseded").isFalse();
        compact();
        assertThat(machine.mustTrimFirst()).as("nothing was added").isFalse();

        overwrite(1);
        machine.trim();
        assertThat(machine.mustTrimFirst()).isTrue();
        pinning.close();
        machine.trim();
        assertThat(machine.mustTrimFirst()).isFalse();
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

    @Test
    void theEventsOfAnEntryDoNotPileUp() {
        List<TxnOperation> puts = IntStream.range(0, Applied.EVENTS_MAX / 2)
                .<TxnOperation>mapToObj(number -> TxnOperation.Put.of(Bytes.utf8("k" + number), Bytes.EMPTY))
                .toList();
        Request many = Request.of(new TxnOperation.Txn(List.of(), puts, List.of()));

        machine.apply(7, 1, Collections.nCopies(5, many), AnswerRules.UNLIMITED);

        assertThat(notified).containsExactly("2 in term 1", "2 in term 1");
    }

    @Test
    void theAnswersOfAnEntryWithoutBoundsDoNotPileUp() {
        Bytes value = Bytes.owning(new byte[9_000]);
        Request put = Request.of(new TxnOperation.Put(Bytes.ZERO, value, 0, true, false, false));

        List<Outcome> outcomes = machine.apply(7, 1, Collections.nCopies(512, put), AnswerRules.local(10_000, true));

        assertThat(outcomes.stream().mapToLong(AnswerSize::of).sum()).isBetween(10_000L, 100_000L);
        assertThat(outcomes.get(511)).isEqualTo(new Outcome.Refused(513, Outcome.Refused.Reason.ANSWER_LOST));
    }
}
