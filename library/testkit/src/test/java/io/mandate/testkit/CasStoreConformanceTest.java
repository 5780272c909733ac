package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/** Every check of the suite fails on records that break its rule. */
@Tag("integration")
class CasStoreConformanceTest {
    private record Conviction(String fault, Function<InMemoryCasStore, CasStore> breaking, List<String> checks) {
        @Override
        public String toString() {
            return fault;
        }
    }

    private static Conviction of(String fault, Function<InMemoryCasStore, CasStore> breaking, String... checks) {
        return new Conviction(fault, breaking, List.of(checks));
    }

    static Stream<Conviction> convictions() {
        return Stream.of(
                of(
                        "ignores conditions",
                        BrokenRecords::ignoresConditions,
                        "aRecordIsNotCreatedTwice",
                        "aWriteAtAnOldVersionIsRefused"),
                of(
                        "compares before it writes",
                        BrokenRecords::comparesBeforeItWrites,
                        "oneOfSixteenConcurrentCreatorsSucceeds",
                        "oneOfSixteenConcurrentWritersSucceeds"),
                of("has one version", BrokenRecords::hasOneVersion, "versionsNeverRepeat"),
                of("reads stale", BrokenRecords::readsStale, "readsAfterAnAcknowledgedWriteSeeIt"),
                of("writes ASCII", BrokenRecords::writesAscii, "aWriteIsReadOnEveryConnection"),
                of("cuts long contents", BrokenRecords::cutsLongContents, "aRecordOfTheMaximumLengthIsAccepted"),
                of(
                        "refuses long summaries",
                        BrokenRecords::refusesLongSummaries,
                        "aSummaryOfTheMaximumLengthIsAccepted"),
                of("has no absent records", BrokenRecords::hasNoAbsentRecords, "aRecordThatWasNeverWrittenIsAbsent"),
                of("shuffles batches", BrokenRecords::shufflesBatches, "readsOfSeveralRecordsAreAnsweredInOrder"),
                of("lists nothing", BrokenRecords::listsNothing, "readsAfterAnAcknowledgedWriteSeeIt"),
                of("never calls", BrokenRecords::neverCalls, "aWatchReportsItsBeginningAndChanges"),
                of("answers when closed", BrokenRecords::answersWhenClosed, "requestsAfterClosingFailTheStage"),
                of("changes its guarantees", BrokenRecords::changesItsGuarantees, "theGuaranteesDoNotChange"),
                of("repeats writes", right -> right, "aLostAnswerIsAFailureAndNeverARefusal"),
                of("keeps its connection", right -> right, "connectionsThatHaveGoneSilentAreReplaced"));
    }

    private static Map<String, Method> checks() {
        return Suites.checks(CasStoreConformance.class);
    }

    private static @Nullable Throwable run(String name, Suite suite) throws Exception {
        suite.connectTwice();
        try (suite) {
            return Suites.failure(suite, Objects.requireNonNull(checks().get(name), name));
        } finally {
            suite.closeAll();
        }
    }

    @ParameterizedTest
    @MethodSource("convictions")
    void everyPlantedFaultIsDetected(Conviction conviction) throws Exception {
        for (String check : conviction.checks) {
            assertThat(run(check, new Suite(conviction.breaking, true)))
                    .as(conviction + " by " + check)
                    .isNotNull()
                    .isNotInstanceOf(TestAbortedException.class);
        }
    }

    @Test
    void everyCheckDetectsAFault() {
        Set<String> convicting = new HashSet<>();
        convictions().forEach(conviction -> convicting.addAll(conviction.checks));

        assertThat(convicting).isEqualTo(checks().keySet());
    }

    @Test
    void correctRecordsPass() throws Exception {
        for (String check : checks().keySet()) {
            Throwable failure = run(check, new Suite(right -> right, false));
            if (!(failure instanceof TestAbortedException)) {
                assertThat(failure).as(check).isNull();
            }
        }
    }

    @Test
    void aRefusedListingFailsOnlyASuiteThatRequiresListing() throws Exception {
        String check = "readsAfterAnAcknowledgedWriteSeeIt";
        Suite requiring = new Suite(BrokenRecords::mayNotList, false) {
            @Override
            protected boolean mustListExisting() {
                return true;
            }
        };

        assertThat(run(check, new Suite(BrokenRecords::mayNotList, false))).isNull();
        assertThat(run(check, requiring)).hasMessageContaining("the account may not list records");
    }

    /** The suite on records in memory, and a server that only says that a request has arrived. */
    private static class Suite extends CasStoreConformance implements AutoCloseable {
        private final InMemoryCasStore records = new InMemoryCasStore(Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "records");
            thread.setDaemon(true);
            return thread;
        }));
        private final Function<InMemoryCasStore, CasStore> breaking;
        private final boolean misusesConnections;
        private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

        Suite(Function<InMemoryCasStore, CasStore> breaking, boolean misusesConnections) throws IOException {
            this.breaking = breaking;
            this.misusesConnections = misusesConnections;
            Thread echo = new Thread(this::echo, "echo");
            echo.setDaemon(true);
            echo.start();
        }

        private void echo() {
            while (true) {
                try {
                    Socket client = server.accept();
                    Thread connection = new Thread(() -> echo(client), "echo");
                    connection.setDaemon(true);
                    connection.start();
                } catch (IOException closed) {
                    return;
                }
            }
        }

        private static void echo(Socket client) {
            try (client) {
                client.getInputStream().transferTo(client.getOutputStream());
            } catch (IOException broken) {
                // The proxy has lost an answer.
            }
        }

        @Override
        protected CasStore connect() {
            return breaking.apply(records.connect());
        }

        @Override
        protected InetSocketAddress server() {
            return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
        }

        @Override
        protected CasStore connect(InetSocketAddress address) {
            return new BrokenRecords(records.connect()) {
                @Override
                public CompletionStage<Optional<String>> compareAndSet(
                        String name, String expectedVersion, String content, String summary) {
                    return inner.compareAndSet(name, expectedVersion, content, summary)
                            .thenCompose(written -> isAnswered(address)
                                    ? CompletableFuture.completedStage(written)
                                    : lost(name, expectedVersion, content, summary));
                }

                private CompletionStage<Optional<String>> lost(
                        String name, String expectedVersion, String content, String summary) {
                    return misusesConnections
                            ? inner.compareAndSet(name, expectedVersion, content, summary)
                            : CompletableFuture.failedStage(new StoreException("the connection broke"));
                }
            };
        }

        /** Asks on one connection, and on a new one after that has been silent, unless it misuses connections. */
        @Override
        protected CasStore connect(InetSocketAddress address, Duration timeout) throws IOException {
            Socket kept = new Socket(address.getAddress(), address.getPort());
            kept.setSoTimeout((int) timeout.toMillis() / 4);
            return new BrokenRecords(records.connect()) {
                @Override
                public CompletionStage<VersionedRecord> read(String name) {
                    return isAnsweredOn(kept) || (!misusesConnections && isAnswered(address))
                            ? inner.read(name)
                            : CompletableFuture.failedStage(new StoreException("no answer"));
                }
            };
        }

        private static boolean isAnsweredOn(Socket socket) {
            try {
                socket.getOutputStream().write(1);
                return socket.getInputStream().read() == 1;
            } catch (IOException broken) {
                return false;
            }
        }

        private static boolean isAnswered(InetSocketAddress address) {
            try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
                return isAnsweredOn(socket);
            } catch (IOException broken) {
                return false;
            }
        }

        @Override
        protected Duration patience() {
            return Duration.ofSeconds(2);
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }
}
