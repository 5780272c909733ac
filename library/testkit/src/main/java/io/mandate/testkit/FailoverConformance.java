package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A conformance test which checks that a replicated store never repeats a fencing token across failovers. To test a
 * store, extend this class with code that kills the store's leader or promotes its standby:
 *
 * <pre>{@code
 * class MyStoreFailoverTest extends FailoverConformance {
 *     @Override
 *     protected LeaseStore connect() {
 *         return MyStore.connect(servers.addresses());
 *     }
 *
 *     @Override
 *     protected void failOver() {
 *         servers.killTheLeader();
 *     }
 * }
 * }</pre>
 *
 * <p>A store that fails this test can give a new leader the fencing token of an earlier leader, so tokens no longer
 * order the terms.
 *
 * @apiNote For integrations.
 */
@Timeout(600)
public abstract class FailoverConformance implements ConformanceSuite {
    private static final int ROUNDS = 5;

    /** Keys created before each failover; the last ones are the most likely to be lost. */
    private static final int KEYS = 20;

    private static final Duration RETRY = Duration.ofMillis(50);

    /** Opens a connection to the store, which must work whichever server currently leads. */
    protected abstract LeaseStore connect() throws Exception;

    /**
     * Crashes the store's leader, which has just acknowledged writes. Returns when another server leads, or will take
     * over without further help. The suite calls this method {@value #ROUNDS} times, so restart the dead server if the
     * next failover needs it.
     */
    protected abstract void failOver() throws Exception;

    /** Returns how long the suite waits for the store to answer again; 60 s by default. */
    protected Duration patience() {
        return Duration.ofSeconds(60);
    }

    @Test
    void creationsGrowAcrossFailovers() throws Exception {
        String prefix =
                "failover/" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "/";
        List<Long> creations = new ArrayList<>();
        for (int round = 0; round <= ROUNDS; round++) {
            try (LeaseStore store = connect()) {
                for (int i = 0; i < KEYS; i++) {
                    creations.add(create(store, prefix + round + "-" + i));
                }
            }
            if (round < ROUNDS) {
                failOver();
            }
        }

        assertThat(creations).as("creations of later keys, in order").isSorted().doesNotHaveDuplicates();
    }

    /**
     * Creates a key and returns its creation revision. Like a candidate, it retries until the store answers, and
     * accepts a key that an earlier attempt has created.
     */
    private long create(LeaseStore store, String key) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                CasResult swap = get(store.compareAndSet(key, 0, "v", 0));
                Entry entry = swap instanceof CasResult.Written written
                        ? written.entry()
                        : ((CasResult.Refused) swap).present();
                if (entry != null) {
                    return entry.creation();
                }
            } catch (ExecutionException | TimeoutException noAnswer) {
                if (System.nanoTime() - startNanos > patience().toNanos()) {
                    throw new AssertionError("the store has not answered for " + patience(), noAnswer);
                }
            }
            TimeUnit.MILLISECONDS.sleep(RETRY.toMillis());
        }
    }

    private <A> A get(CompletionStage<A> answer) throws ExecutionException, InterruptedException, TimeoutException {
        return answer.toCompletableFuture().get(patience().toMillis(), TimeUnit.MILLISECONDS);
    }
}
