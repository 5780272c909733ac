package io.mandate.cli.election;

import static io.mandate.cli.election.WriteRaces.Kind.CREATION;
import static io.mandate.cli.election.WriteRaces.Kind.REPLACEMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.cli.connect.TimeoutRetries;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.PlantedStoreFault;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@code mandate store check} prints and concludes, on stores that misbehave. */
@Timeout(60)
class WriteRacesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Latencies SOUND = new Latencies(1, 1, 0);

    private final InMemoryStore store = SimulatedStore.inMemory();
    private long nowNanos;
    private int writes;
    private final TimeoutRetries retries =
            new TimeoutRetries(TIMEOUT, new PrintWriter(new StringWriter()), () -> nowNanos);

    /** A connection on which some requests, chosen by the names of their methods, get another answer. */
    private LeaseStore connect(Predicate<String> affected, Supplier<CompletableFuture<?>> answer) {
        LeaseStore sound = store.connect();
        Set<String> requests = Set.of("read", "compareAndSet", "delete", "grant", "revoke");
        return (LeaseStore) Proxy.newProxyInstance(
                LeaseStore.class.getClassLoader(),
                new Class<?>[] {LeaseStore.class},
                (proxy, method, arguments) -> requests.contains(method.getName()) && affected.test(method.getName())
                        ? answer.get()
                        : method.invoke(sound, arguments));
    }

    private CompletableFuture<?> timeout() {
        nowNanos += TIMEOUT.toNanos();
        return CompletableFuture.failedFuture(new StoreException("no answer"));
    }

    private static CompletableFuture<?> refusal() {
        return CompletableFuture.completedFuture(new CasResult.Refused(null));
    }

    @Test
    void aStoreThatKeepsConditionsHasOneWinnerInEachRace() throws Exception {
        WriteRaces.Seen seen = WriteRaces.run(REPLACEMENT, store::connect, retries);

        assertThat(seen.text()).isEqualTo("1 of 8 clients won each of 40 races");
        assertThat(StoreCheckCommand.fault(SOUND, seen)).isEmpty();
        assertThat(TimeoutRetries.once(store.connect().list("mandate/check/", 1)))
                .isEmpty();
    }

    @Test
    void aStoreThatAcceptsSeveralWritesAtOneVersionIsDetected() throws Exception {
        store.plant(PlantedStoreFault.EXPECTED_VERSION_IGNORED);

        WriteRaces.Seen seen = WriteRaces.run(REPLACEMENT, store::connect, retries);

        assertThat(seen.text()).startsWith("8 of 8 clients won race ");
        assertThat(StoreCheckCommand.fault(SOUND, seen).orElseThrow()).contains("several leaders");
    }

    @Test
    void aStoreThatRefusesEveryWriteIsDetected() throws Exception {
        Supplier<LeaseStore> open = () -> connect("compareAndSet"::equals, WriteRacesTest::refusal);

        Latencies latencies = Latencies.measure(open.get(), retries);
        WriteRaces.Seen seen = WriteRaces.run(REPLACEMENT, open, retries);

        assertThat(latencies.text()).endsWith("20 of 20 writes were refused");
        assertThat(seen.text()).isEqualTo("none of 8 clients won any of 40 races");
        assertThat(StoreCheckCommand.fault(SOUND, seen).orElseThrow()).contains("no leader");
    }

    @Test
    void racesWithoutAnswersProveNothing() throws Exception {
        WriteRaces.Seen seen =
                WriteRaces.run(REPLACEMENT, () -> connect("compareAndSet"::equals, this::timeout), retries);

        assertThat(seen.text()).isEqualTo("none of 8 clients won any of 40 races; 320 of 320 writes failed");
        assertThatThrownBy(() -> StoreCheckCommand.fault(SOUND, seen))
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll("only 0 of 40 races", "no answer");
    }

    @Test
    void aFewRacesWithoutAnswersAreCounted() throws Exception {
        Predicate<String> twoRaces = method -> method.equals("compareAndSet") && writes++ < 2 * WriteRaces.CLIENTS;

        WriteRaces.Seen seen = WriteRaces.run(REPLACEMENT, () -> connect(twoRaces, this::timeout), retries);

        assertThat(seen.text())
                .isEqualTo("1 of 8 clients won 38 of 40 races, and nobody the rest; 16 of 320 writes failed");
        assertThat(StoreCheckCommand.fault(SOUND, seen)).isEmpty();
    }

    @Test
    void theFirstRequestOfEachKindMayTimeOutOnEachConnection() throws Exception {
        Supplier<LeaseStore> open = () -> connect(new HashSet<String>()::add, this::timeout);

        Latencies latencies = Latencies.measure(open.get(), retries);

        assertThat(retries.timeouts()).isEqualTo(4);
        assertThat(StoreCheckCommand.fault(latencies, WriteRaces.run(REPLACEMENT, open, retries)))
                .isEmpty();
    }

    @Test
    void eachRaceForACreationHasOneWinnerAndLeavesNoKey() throws Exception {
        WriteRaces.Seen seen = WriteRaces.run(CREATION, store::connect, retries);

        assertThat(seen.text()).isEqualTo("1 of 8 clients won each of 10 races");
        assertThat(StoreCheckCommand.fault(SOUND, seen)).isEmpty();
        assertThat(TimeoutRetries.once(store.connect().list("mandate/check/", 1)))
                .isEmpty();
    }

    @Test
    void aStoreThatCreatesOnlyItsThirdRecordSeveralTimesIsDetected() throws Exception {
        InMemoryCasStore records = new InMemoryCasStore(Runnable::run);
        Set<String> created = ConcurrentHashMap.newKeySet();
        Predicate<String> faulty = name -> {
            created.add(name);
            return created.size() == 3;
        };

        WriteRaces.Seen seen = WriteRaces.run(CREATION, () -> grantingCreations(records.connect(), faulty), retries);

        assertThat(StoreCheckCommand.fault(SOUND, seen).orElseThrow()).contains("8 of 8 clients have created 1 key");
    }

    /** Tells every client that it has created one of the chosen records of keys. */
    private static LeaseStore grantingCreations(CasStore sound, Predicate<String> chosen) {
        return new EmulatedLeases((CasStore) Proxy.newProxyInstance(
                CasStore.class.getClassLoader(), new Class<?>[] {CasStore.class}, (proxy, method, arguments) -> {
                    boolean granted = method.getName().equals("compareAndSet")
                            && arguments[0] instanceof String name
                            && name.startsWith("keys/")
                            && arguments[1].equals("")
                            && chosen.test(name);
                    return granted
                            ? CompletableFuture.completedFuture(Optional.of("1"))
                            : method.invoke(sound, arguments);
                }));
    }

    @Test
    void aSoundStoreRefusesToReplaceAMissingRecord() throws Exception {
        InMemoryCasStore records = new InMemoryCasStore(Runnable::run);
        try (EmulatedLeases leases = new EmulatedLeases(records)) {
            assertThat(StoreCheckCommand.replaceMissingRecord(leases, retries)).endsWith("was refused");
            assertThat(records.traffic().refused()).isEqualTo(2);
        }
    }
}
