package io.mandate.store.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.TransactionOptions;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import io.mandate.election.Term;
import io.mandate.testkit.internal.StoppedTerm;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.bson.conversions.Bson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Why the fence increments a version: the two simpler fences let a deposed leader commit. */
@Tag("servers")
@Timeout(300)
class PlantedFenceFaultsTest {
    private final Ledger ledger = new Ledger();

    private static final class OnlyReadsTheFence extends FenceCollection {
        OnlyReadsTheFence(MongoDatabase database, String resource) {
            super(database, resource);
        }

        @Override
        void advance(ClientSession session, Term term) {
            admit(session, term);
        }
    }

    private static final class SetsTheSameToken extends FenceCollection {
        SetsTheSameToken(MongoDatabase database, String resource) {
            super(database, resource);
        }

        @Override
        Bson change(Term term) {
            return Updates.set("token", term.token());
        }
    }

    /** The old leader's snapshot is from before its successor's write. */
    private List<String> entriesAfterALateCommit(BiFunction<MongoDatabase, String, FenceCollection> fence) {
        GuardOptions options = new GuardOptions("app", ledger.name, Shared.TIMEOUT);
        MongoGuard guard = new MongoGuard(
                Shared.CLIENT, options, GuardCollections.of(Shared.CLIENT, options, Duration.ofDays(1), fence));
        Term old = StoppedTerm.of("billing", "a", 1);
        ledger.guard(Shared.CLIENT).fence(old);
        try (ClientSession session = Shared.CLIENT.startSession()) {
            session.startTransaction(TransactionOptions.builder()
                    .readConcern(ReadConcern.SNAPSHOT)
                    .build());
            assertThat(Ledger.collection(Shared.CLIENT)
                            .find(session, Filters.eq("ledger", ledger.name))
                            .first())
                    .isNull();
            ledger.guard(Shared.CLIENT).update(StoppedTerm.of("billing", "b", 2), ledger.appending("new"));
            guard.fence(old, session);
            ledger.append(session, Shared.CLIENT, "stale");
            session.commitTransaction();
        } catch (MongoException refused) {
            assertThat(refused.getCode()).isEqualTo(Failures.WRITE_CONFLICT);
        }
        return ledger.entries();
    }

    @Test
    void theRealFenceRefusesTheLateCommit() {
        assertThat(entriesAfterALateCommit(FenceCollection::new)).containsExactly("new");
    }

    @Test
    void aFenceThatIsOnlyReadIsDetected() {
        assertThat(entriesAfterALateCommit(OnlyReadsTheFence::new)).containsExactly("new", "stale");
    }

    @Test
    void aFenceThatSetsTheSameTokenIsDetected() {
        assertThat(entriesAfterALateCommit(SetsTheSameToken::new)).containsExactly("new", "stale");
    }
}
