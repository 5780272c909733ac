package io.mandate.verify.election;

import io.mandate.demo.Ledger;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.KafkaBroker;
import io.mandate.fixtures.Minio;
import io.mandate.fixtures.MongoReplicaSet;
import io.mandate.store.s3.S3Signer;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/** The resources that need an installed server. */
enum ServedResource implements LedgerKind {
    MONGODB_TRANSACTION {
        @Override
        public Ledger open(String place, LeaseStore store, boolean guarded) {
            return new MongoLedger(place, guarded ? MongoLedger.Way.TRANSACTION : MongoLedger.Way.PLAIN);
        }
    },
    MONGODB_DOCUMENT {
        @Override
        public Ledger open(String place, LeaseStore store, boolean guarded) {
            return new MongoLedger(place, guarded ? MongoLedger.Way.DOCUMENT : MongoLedger.Way.PLAIN);
        }
    },
    KAFKA {
        @Override
        public Ledger open(String place, LeaseStore store, boolean guarded) {
            return new KafkaLedger(URI.create(place), guarded);
        }
    },
    S3 {
        @Override
        public Ledger open(String place, LeaseStore store, boolean guarded) {
            HttpClient client =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            S3Signer signer = S3Signer.of(
                    Minio.REGION,
                    StaticCredentialsProvider.create(AwsBasicCredentials.create(Minio.ACCESS_KEY, Minio.SECRET_KEY)));
            return guarded
                    ? new ObjectLedger(ObjectGuard.on(client).signer(signer).build(URI.create(place)))
                    : new PlainObjectLedger(client, URI.create(place), signer);
        }
    };

    /** A started server, and the place of a ledger with a given name. */
    record Running(UnaryOperator<String> places, Closeable server) implements Closeable {
        @Override
        public void close() throws IOException {
            server.close();
        }
    }

    Running start() throws IOException {
        return switch (this) {
            case MONGODB_TRANSACTION, MONGODB_DOCUMENT -> {
                MongoReplicaSet set = new MongoReplicaSet(1);
                set.start();
                yield new Running(set::address, set::close);
            }
            case KAFKA -> {
                KafkaBroker broker = KafkaBroker.start();
                yield new Running(name -> "kafka://" + broker.bootstrapServers() + "/" + name, broker::close);
            }
            case S3 -> {
                Minio minio = Minio.start("ledgers");
                yield new Running(name -> minio.uri("ledgers/" + name).toString(), minio::close);
            }
        };
    }
}
