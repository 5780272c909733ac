package io.mandate.formats.stores;

import io.mandate.election.store.LeaseStore;
import io.mandate.formats.Release;
import io.mandate.store.azure.AzureBlobOptions;
import io.mandate.store.azure.AzureBlobStore;
import io.mandate.store.azure.AzureCredential;
import io.mandate.store.consul.ConsulOptions;
import io.mandate.store.consul.ConsulStore;
import io.mandate.store.dynamodb.DynamoDbOptions;
import io.mandate.store.dynamodb.DynamoDbStore;
import io.mandate.store.jdbc.JdbcOptions;
import io.mandate.store.jdbc.JdbcStore;
import io.mandate.store.kubernetes.KubernetesOptions;
import io.mandate.store.kubernetes.KubernetesStore;
import io.mandate.store.mongodb.MongoOptions;
import io.mandate.store.mongodb.MongoStore;
import io.mandate.store.s3.S3Options;
import io.mandate.store.s3.S3Store;
import io.mandate.store.zookeeper.ZooKeeperOptions;
import io.mandate.store.zookeeper.ZooKeeperStore;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** An empty store without leases, and Mandate's adapter on it. */
public final class RecordServer implements Closeable {
    /** The stores, and the names of their fixtures. */
    public enum Kind {
        H2,
        POSTGRESQL,
        ZOOKEEPER,
        CONSUL,
        KUBERNETES,
        AZURE,
        S3,
        DYNAMODB,
        /** Needs the real server. */
        MONGODB;

        /** The first release that has the adapter. */
        public Release since() {
            return this == MONGODB ? Release.THIRD : Release.SECOND;
        }

        public String lowerCase() {
            return name().toLowerCase(Locale.ROOT);
        }

        public Path in(Path fixtures) {
            return fixtures.resolve(lowerCase() + (this == H2 || this == POSTGRESQL ? ".sql" : ".json"));
        }

        public RecordServer start(Path scratch) throws Exception {
            return switch (this) {
                case H2 -> of(Database.h2());
                case POSTGRESQL -> of(Database.postgresql());
                case ZOOKEEPER -> {
                    Znodes znodes = new Znodes(scratch);
                    yield new RecordServer(
                            znodes,
                            server -> ZooKeeperStore.connect(
                                    ZooKeeperOptions.of(znodes.address()).withTimeout(TIMEOUT)));
                }
                case CONSUL ->
                    of(
                            new ConsulProtocol(),
                            (server, uri) ->
                                    ConsulStore.connect(ConsulOptions.of(uri).withTimeout(TIMEOUT)));
                case KUBERNETES ->
                    of(
                            new KubernetesProtocol(),
                            (server, uri) -> KubernetesStore.connect(KubernetesOptions.of(uri.toString(), "default")
                                    .withTimeout(TIMEOUT)));
                case AZURE -> of(new ObjectProtocol(), (server, uri) -> azure(uri));
                case S3 -> of(new ObjectProtocol(), RecordServer::s3);
                case DYNAMODB -> of(new DynamoDbProtocol(), RecordServer::dynamoDb);
                case MONGODB -> {
                    Documents documents = new Documents();
                    yield new RecordServer(
                            documents,
                            server -> MongoStore.on(
                                    documents.client(),
                                    MongoOptions.of(Documents.DATABASE).withTimeout(TIMEOUT)));
                }
            };
        }
    }

    /** The first request loads the client's classes, which is slow on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Saved content;
    private final Function<RecordServer, LeaseStore> adapter;
    private final Deque<Runnable> closings = new ArrayDeque<>();

    private RecordServer(Saved content, Function<RecordServer, LeaseStore> adapter) {
        this.content = content;
        this.adapter = adapter;
    }

    public static RecordServer of(Database database) {
        return new RecordServer(
                database, server -> JdbcStore.on(database.source(), JdbcOptions.DEFAULT.timeout(TIMEOUT)));
    }

    private static RecordServer of(HttpStore.Protocol protocol, BiFunction<RecordServer, URI, LeaseStore> adapter)
            throws IOException {
        HttpStore http = new HttpStore(protocol);
        return new RecordServer(http, server -> adapter.apply(server, http.uri()));
    }

    private static LeaseStore azure(URI uri) {
        return AzureBlobStore.connect(AzureBlobOptions.of("account", "elections")
                .withCredential(AzureCredential.key("AAAA"))
                .withTimeout(TIMEOUT)
                .withEndpoint(uri));
    }

    private LeaseStore s3(URI uri) {
        S3AsyncClient client = only(uri, S3AsyncClient.builder())
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .build();
        closings.push(client::close);
        return S3Store.on(client, S3Options.of("elections").withTimeout(TIMEOUT));
    }

    private LeaseStore dynamoDb(URI uri) {
        DynamoDbAsyncClient client = only(uri, DynamoDbAsyncClient.builder()).build();
        closings.push(client::close);
        return DynamoDbStore.on(
                client, DynamoDbOptions.of(DynamoDbProtocol.TABLE).withTimeout(TIMEOUT));
    }

    /** Everything is set, so that the client looks for no credentials and asks no other address. */
    private static <B extends AwsClientBuilder<B, ?>> B only(URI uri, B builder) {
        return builder.endpointOverride(uri)
                .region(Region.US_EAST_1)
                .defaultsMode(DefaultsMode.LEGACY)
                .credentialsProvider(AnonymousCredentialsProvider.create());
    }

    public Saved content() {
        return content;
    }

    /** A new client, which is closed with this server. */
    public LeaseStore store() {
        LeaseStore store = adapter.apply(this);
        closings.push(store::close);
        return store;
    }

    @Override
    public void close() throws IOException {
        closings.forEach(Runnable::run);
        content.close();
    }
}
