package io.mandate.election;

import static io.mandate.election.VirtualFleet.SECONDLY;
import static io.mandate.election.VirtualFleet.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.elections.origin.OriginReader;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A user of the store who may not touch {@code mandate/origin/}, in virtual time. */
class UnreadableOriginsTest {
    private final VirtualFleet fleet = new VirtualFleet();
    private final FencedLedger ledger = new FencedLedger();
    private final LoggedLines log = LoggedLines.of(OriginReader.class);
    private boolean permitted;
    private String failure = "permission denied";
    private int denied;

    @AfterEach
    void close() {
        log.close();
        fleet.close();
    }

    private Election join() {
        VirtualScheduler process = fleet.process("a");
        LeaseStore connection = fleet.store.client(process);
        LeaseStore limited = (LeaseStore) Proxy.newProxyInstance(
                LeaseStore.class.getClassLoader(), new Class<?>[] {LeaseStore.class}, (proxy, method, arguments) -> {
                    if (!permitted
                            && arguments != null
                            && arguments[0].toString().startsWith("mandate/origin/")) {
                        denied++;
                        return CompletableFuture.failedFuture(new StoreException(failure));
                    }
                    return method.invoke(connection, arguments);
                });
        return fleet.join(process.election(limited, 1).name("shop").executor(new VirtualExecutor(process)));
    }

    @Test
    void leadsAllTheSameWarnsOnceAndDoesNotAskAtEachTerm() {
        Election election = join();
        for (int term = 0; term < 50; term++) {
            fleet.soon(election.runWhileLeadingAsync(held -> ledger.write(held, VirtualFleet.START)));
        }

        assertThat(ledger.writes).hasSize(50);
        assertThat(denied).isEqualTo(5);
        assertThat(log.of("origins-unavailable")).singleElement().asString().contains("permission denied");
        assertThat(election.health().storeFailure()).isEmpty();
    }

    @Test
    void aLeaderThatHasMissedAMoveGivesUpItsTermUntilItCanReadIt() {
        Election moved = fleet.join("moved");
        fleet.soon(fleet.on(fleet.store, "operator").move("first").runAsync());
        moved.schedule(SECONDLY).name("bill").start(ledger::write);
        fleet.runUntil(3);
        fleet.soon(moved.closeAsync());
        Election election = join();
        election.schedule(SECONDLY).name("bill").missedRuns(MissedRuns.CATCH_UP).start(ledger::write);
        fleet.runUntil(30);
        assertThat(election.health().refusal()).contains("job bill");

        permitted = true;
        fleet.runUntil(120);

        assertThat(ledger.slots()).startsWith(seconds(1, 119).toArray(Long[]::new));
    }

    @Test
    void timeoutsAreNotTakenForALackOfPermission() {
        failure = "no answer within 1000 ms";

        CompletableFuture<Leadership> lead = join().lead();
        fleet.runUntil(60);

        assertThat(lead).isNotDone();
        permitted = true;
        assertThat(fleet.soon(lead).term().remaining()).isPositive();
    }
}
