package io.mandate.store.mongodb;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import io.mandate.election.guard.Guard;
import io.mandate.testkit.GuardConformance;
import io.mandate.testkit.LossyProxy;
import java.io.IOException;
import java.util.List;
import org.bson.Document;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class MongoGuardConformanceTest extends GuardConformance<ClientSession> {
    private final Ledger ledger = new Ledger();
    private MongoClient client = Shared.CLIENT;

    private @Nullable LossyProxy proxy;

    @AfterEach
    void closeProxy() throws IOException {
        if (proxy != null) {
            client.close();
            proxy.close();
        }
    }

    @Override
    protected Guard<ClientSession> open() {
        return ledger.guard(client);
    }

    @Override
    protected void append(ClientSession session, String entry) {
        ledger.append(session, client, entry);
    }

    @Override
    protected void provokeCaughtError(ClientSession session) {
        List<Document> twice = List.of(new Document("_id", ledger.name), new Document("_id", ledger.name));
        assertThatThrownBy(() -> Ledger.collection(client).insertMany(session, twice))
                .isInstanceOf(MongoException.class);
    }

    @Override
    protected Guard<ClientSession> openLosingAnAnswer() throws IOException {
        proxy = Shared.losingAnswerTo("commitTransaction");
        client = Shared.client(proxy, "");
        return open();
    }

    @Override
    protected List<String> entries() {
        return ledger.entries();
    }
}
