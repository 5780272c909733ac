package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.MongoReplicaSet;
import io.mandate.store.mongodb.MongoGuard;
import io.mandate.testkit.internal.StoppedTerm;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** On the driver that Spring Boot manages. */
@Tag("servers")
@Timeout(300)
class StoreOnMongoTest {
    @RegisterExtension
    static final MongoReplicaSet SET = new MongoReplicaSet(1);

    private final ApplicationContextRunner application =
            Instances.runner().withPropertyValues("mandate.store.timeout=10s", "mandate.ttl=30s");

    private static ApplicationContextRunner withClient(ApplicationContextRunner application) {
        return application.withBean(MongoClient.class, () -> MongoClients.create(SET.address("other")));
    }

    private static void assertLeadsOn(ApplicationContext context, String collection) {
        Instances.Journal.await(context, "gained shop");
        assertThat(context.getBean(LeaseStore.class).guarantees().store()).endsWith(collection);
    }

    @Test
    void anAddressNamesTheStore() {
        application
                .withPropertyValues("mandate.store.url=" + SET.address("shop"))
                .withUserConfiguration(Instances.Journal.class)
                .run(context -> assertLeadsOn(context, "shop.mandate"));
    }

    @Test
    void theApplicationsClientServesTheStoreAndAGuard() {
        withClient(application)
                .withPropertyValues("mandate.store.mongodb.database=shop", "mandate.store.mongodb.collection=leaders")
                .withUserConfiguration(Instances.Journal.class)
                .run(context -> {
                    assertLeadsOn(context, "shop.leaders");
                    MongoClient client = context.getBean(MongoClient.class);
                    MongoCollection<Document> bills = client.getDatabase("shop").getCollection("bills");
                    MongoGuard guard =
                            MongoGuard.on(client, "shop").resource("bills").build();
                    for (long token : List.of(1, 2)) {
                        guard.runOnce(
                                StoppedTerm.of("shop", "a", token),
                                "bill 7",
                                session -> bills.insertOne(session, new Document()));
                    }
                    assertThat(bills.countDocuments()).isOne();
                });
    }

    @Test
    void aMissingClientOrAdapterAndASecondStoreAreNamed() {
        ApplicationContextRunner named = application.withPropertyValues("mandate.store.mongodb.database=shop");

        named.run(context -> assertThat(context).getFailure().hasStackTraceContaining("primary MongoClient"));
        named.withClassLoader(new FilteredClassLoader("io.mandate.store.mongodb"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("mongodb.MongoStore"));
        named.withPropertyValues("mandate.store.url=" + SET.address("shop"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("two stores"));
    }
}
