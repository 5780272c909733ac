package io.mandate.store.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.TransactionOptions;
import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.testkit.internal.StoppedTerm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("servers")
@Timeout(300)
class MongoGuardTest {
    private final Ledger ledger = new Ledger();
    private final MongoGuard guard = ledger.guard(Shared.CLIENT);
    private final Term old = StoppedTerm.of("billing", "a", 1);
    private final Term successor = StoppedTerm.of("billing", "b", 2);

    private static MongoCollection<Document> collection(String name) {
        return Shared.CLIENT.getDatabase("app").getCollection(name);
    }

    private long announcedWriters() {
        return collection(WriterCollection.NAME).countDocuments(Filters.eq("resource", ledger.name));
    }

    /** The holder goes on only after its successor has written, whose timeout is half of what MongoDB would wait. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPausedHolderDoesNotBlockItsSuccessorAndIsRefused(boolean writesAfterThePause) {
        guard.fence(old);

        assertThatThrownBy(() -> guard.update(old, session -> {
                    ledger.append(session, Shared.CLIENT, "before the pause");
                    Shared.get(CompletableFuture.supplyAsync(
                            () -> guard.update(successor, ledger.appending("new")), task -> new Thread(task).start()));
                    return writesAfterThePause ? ledger.append(session, Shared.CLIENT, "after the pause") : "";
                }))
                .isInstanceOf(StaleTokenException.class);

        assertThat(ledger.entries()).containsExactly("new");
        assertThat(announcedWriters()).isZero();
    }

    @Test
    void aStaleWriterDoesNotAbortItsSuccessor() {
        MongoGuard impatient = MongoGuard.on(Shared.CLIENT, "app")
                .resource(ledger.name)
                .timeout(Duration.ofSeconds(1))
                .build();
        guard.fence(old);
        AtomicInteger runs = new AtomicInteger();

        guard.update(successor, session -> {
            runs.incrementAndGet();
            assertThatThrownBy(() -> impatient.update(old, ledger.appending("late")))
                    .isExactlyInstanceOf(GuardException.class);
            return ledger.append(session, Shared.CLIENT, "new");
        });

        assertThat(runs).hasValue(1);
        assertThat(ledger.entries()).containsExactly("new");
    }

    @Test
    void interruptedWorkFreesTheFenceAndStaysInterrupted() {
        assertThatThrownBy(() -> guard.update(old, session -> {
                    Thread.currentThread().interrupt();
                    throw new InterruptedException();
                }))
                .isExactlyInstanceOf(GuardException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(announcedWriters()).isZero();
        guard.update(old, ledger.appending("next"));
    }

    @Test
    void theWorkCannotEndTheTransactionOrBeginAnotherWriteOrKeepTheSession() {
        List<Consumer<ClientSession>> misuses = List.of(
                ClientSession::commitTransaction,
                ClientSession::abortTransaction,
                ClientSession::close,
                session -> ledger.guard(Shared.CLIENT).fence(old));
        for (Consumer<ClientSession> misuse : misuses) {
            assertThatThrownBy(() -> guard.runOnce(old, "operation", session -> {
                        ledger.append(session, Shared.CLIENT, "half done");
                        misuse.accept(session);
                    }))
                    .isInstanceOf(IllegalStateException.class);
        }
        ClientSession kept = guard.update(old, session -> session);
        assertThatThrownBy(() -> ledger.append(kept, Shared.CLIENT, "later")).isInstanceOf(IllegalStateException.class);

        assertThat(ledger.entries()).isEmpty();
    }

    @Test
    void aTransactionOfTheCallerIsFencedAndDoesAnOperationOnce() {
        try (ClientSession session = Shared.CLIENT.startSession()) {
            for (String entry : List.of("first", "second")) {
                String result =
                        session.withTransaction(() -> guard.once(successor, session, "7", ledger.appending(entry)));
                assertThat(result).isEqualTo("first");
            }
            assertThatThrownBy(() ->
                            session.withTransaction(() -> guard.once(old, session, "8", ledger.appending("late"))))
                    .isInstanceOf(StaleTokenException.class);
        }
        assertThat(ledger.entries()).containsExactly("first");
    }

    @Test
    void aSessionWithoutATransactionThatCommitsToAMajorityIsRefused() {
        try (ClientSession session = Shared.CLIENT.startSession()) {
            assertThatThrownBy(() -> guard.fence(old, session)).hasMessageContaining("needs a transaction");
            session.startTransaction(
                    TransactionOptions.builder().writeConcern(WriteConcern.W1).build());
            assertThatThrownBy(() -> guard.fence(old, session)).hasMessageContaining("write concern majority");
        }
    }

    @Test
    void aResultIsKeptAsItIsUntilATtlIndexDeletesIt() {
        guard.once(old, "$7", session -> "$token");

        assertThat(guard.once(old, "$7", session -> "again")).isEqualTo("$token");
        MongoCollection<Document> operations = collection(OperationCollection.NAME);
        assertThat(operations.find(Filters.eq("_id.resource", ledger.name)).into(new ArrayList<>()))
                .singleElement()
                .satisfies(recorded -> assertThat(recorded.getDate("expires")).isInTheFuture());
        assertThat(operations.listIndexes().into(new ArrayList<>()))
                .anyMatch(index -> index.containsKey("expireAfterSeconds"));
    }

    @Test
    void aCommitWithoutAMajorityIsUnknownAndTheOperationIsNotDoneTwice() {
        try (MongoClient client = Shared.client(ledger.name, "")) {
            Shared.fail(ledger.name, "commitTransaction", 100, "{writeConcernError: {code: 100, errmsg: 'too few'}}");

            assertThatThrownBy(() ->
                            ledger.guard(client).once(old, "7", session -> ledger.append(session, client, "first")))
                    .isInstanceOf(OutcomeUnknownException.class);
        }
        assertThat(guard.once(old, "7", ledger.appending("second"))).isEqualTo("first");
        assertThat(ledger.entries()).containsExactly("first");
    }
}
