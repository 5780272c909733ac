package io.mandate.keyspace;

import static io.mandate.keyspace.Store.all;
import static io.mandate.keyspace.Store.delete;
import static io.mandate.keyspace.Store.get;
import static io.mandate.keyspace.Store.key;
import static io.mandate.keyspace.Store.put;
import static io.mandate.keyspace.Store.putShowingPrevious;
import static io.mandate.keyspace.Store.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.AnswerBound;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a bound on answers does to requests from the log. */
class AnswerBoundTest {
    private static final int KEY_VALUE = AnswerSize.KEY_VALUE_BYTES + 2;

    private final Store store = new Store(new KeyspaceLimits(100, 1_000));

    AnswerBoundTest() {
        store.grant(7);
        store.must(all(put("a", "1", 7), put("b", "2", 7), put("c", "3")));
    }

    private static AnswerRules replicated(long bytesMax) {
        return new AnswerRules(bytesMax, Long.MAX_VALUE, true, true);
    }

    private Outcome apply(Request request, AnswerRules rules) {
        return store.keyspace.apply(9, 1, request, rules).outcome();
    }

    private static Request withId(long sequence, Command command) {
        return new Request(command, new Request.RequestId(7, sequence));
    }

    private static Outcome refused(long revision, Reason reason) {
        return new Outcome.Refused(revision, reason);
    }

    @Test
    void allOperationsOfATransactionShareTheBoundAndARefusalUndoesThem() {
        Request request =
                Request.of(all(putShowingPrevious("c", "4"), all(get(KeyRange.ALL, 0)), delete(range("a", "c"))));
        List<KeyValue> before = store.everything();

        assertThat(apply(request, replicated(6 * KEY_VALUE - 1))).isEqualTo(refused(2, Reason.ANSWER_TOO_LARGE));
        assertThat(store.everything()).isEqualTo(before);
        assertThat(store.eventsFrom(3)).isEmpty();
        assertThat(AnswerSize.of(apply(request, replicated(6 * KEY_VALUE)))).isEqualTo(6 * KEY_VALUE);
    }

    @Test
    void theRangesOfAReadShareTheBound() {
        TxnOperation.Txn twice = all(get(KeyRange.ALL, 0), all(get(KeyRange.ALL, 0)));

        assertThat(store.keyspace.read(twice, 6 * KEY_VALUE)).isInstanceOf(Outcome.Decided.class);
        assertThat(store.keyspace.read(twice, 6 * KEY_VALUE - 1)).isEqualTo(refused(2, Reason.ANSWER_TOO_LARGE));
    }

    @Test
    void onlyTheRefusalByTheLastBoundIsKeptForAnId() {
        Request first = withId(1, putShowingPrevious("c", "4"));
        Request second = withId(2, putShowingPrevious("c", "5"));
        AnswerRules rules = replicated(KEY_VALUE);

        assertThat(apply(first.with(new AnswerBound(1, false)), rules)).isEqualTo(refused(2, Reason.ANSWER_TOO_LARGE));
        assertThat(apply(first, rules)).isInstanceOf(Outcome.Written.class);
        assertThat(apply(second.with(new AnswerBound(1, true)), rules)).isEqualTo(refused(3, Reason.ANSWER_TOO_LARGE));
        assertThat(apply(second, rules)).isEqualTo(refused(3, Reason.ANSWER_TOO_LARGE));
    }

    @Test
    void aKeptAnswerAboveTheBoundOfARetryIsLostAndNotRefused() {
        Request request = withId(1, delete(KeyRange.ALL));
        Outcome first = apply(request, replicated(3 * KEY_VALUE));

        assertThat(apply(request, replicated(KEY_VALUE))).isEqualTo(refused(3, Reason.ANSWER_LOST));
        assertThat(apply(request, replicated(3 * KEY_VALUE))).isEqualTo(first);
    }

    @Test
    void anEntryLowersTheBoundOfKeptAnswers() {
        for (int sequence = 1; sequence <= 10; sequence++) {
            apply(withId(sequence, put("d", "4")), AnswerRules.UNLIMITED);
        }
        AnswerRules rules = new AnswerRules(1 << 20, 200, true, true);

        apply(Request.of(put("e", "5")), rules);

        assertThat(store.keyspace.keptAnswerBytes()).isBetween(100L, 200L);
        assertThat(apply(withId(11, delete(KeyRange.ALL)), rules)).isEqualTo(refused(13, Reason.ANSWER_TOO_LARGE));
    }

    @Test
    void withoutAReplicatedBoundTheRequestTakesEffectAndItsAnswerIsLost() {
        assertThat(apply(Request.of(delete(KeyRange.ALL)), AnswerRules.local(KEY_VALUE, true)))
                .isEqualTo(refused(3, Reason.ANSWER_LOST));
        assertThat(store.everything()).isEmpty();
    }

    @Test
    void withoutAReplicatedBoundAnAnswerThatCannotBeKeptDisplacesAllOthers() {
        Request small = withId(1, put("large", "x".repeat(1_000)));
        Request large = withId(2, all(put("d", "4"), get("large")));
        apply(small, AnswerRules.UNLIMITED);

        apply(large, AnswerRules.local(0, false));

        assertThat(store.keyspace.keptAnswerBytes()).isZero();
        assertThat(apply(small, AnswerRules.UNLIMITED)).isEqualTo(refused(4, Reason.REQUEST_FORGOTTEN));
        assertThat(apply(large, AnswerRules.UNLIMITED)).isEqualTo(refused(4, Reason.REQUEST_FORGOTTEN));
    }

    @Test
    void aReplicaOnWhichNobodyWaitsBuildsNoAnswer() {
        Request request = Request.of(all(put("d", "4"), get(KeyRange.ALL, 0), delete(key("a"))));

        assertThat(AnswerSize.of(apply(request, new AnswerRules(1 << 20, 1 << 20, true, false))))
                .isZero();
        assertThat(AnswerSize.of(apply(request, AnswerRules.local(0, false)))).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void replicasHaveTheSameStateAwaitedOrNotAndWhateverTheirOwnBounds(boolean isReplicated) {
        List<AnswerRules> rules = isReplicated
                ? List.of(new AnswerRules(500, 700, true, true), new AnswerRules(500, 700, true, false))
                : List.of(AnswerRules.UNLIMITED, AnswerRules.local(200, true), AnswerRules.local(0, false));
        List<Keyspace> replicas = rules.stream()
                .map(each -> new Keyspace(new KeyspaceLimits(4, 800)))
                .toList();
        RandomRequests requests = new RandomRequests(new Random(30));
        int bounded = 0;
        for (int index = 1; index <= 6_000; index++) {
            Request request = requests.next(replicas.get(0).revision());
            if (request.command() instanceof Command.SetAlarm) {
                continue;
            }
            for (int i = 0; i < rules.size(); i++) {
                Outcome outcome =
                        replicas.get(i).apply(index, 1, request, rules.get(i)).outcome();
                bounded += outcome instanceof Outcome.Refused refused
                                && refused.reason() == (isReplicated ? Reason.ANSWER_TOO_LARGE : Reason.ANSWER_LOST)
                        ? 1
                        : 0;
            }
            if (index % 50 == 0) {
                assertThat(replicas.stream().map(AnswerBoundTest::hash).distinct())
                        .hasSize(1);
            }
        }
        assertThat(bounded).isGreaterThan(20);
    }

    private static long hash(Keyspace keyspace) {
        try (KeyspaceSnapshot snapshot = keyspace.capture()) {
            return snapshot.contentHash();
        }
    }
}
