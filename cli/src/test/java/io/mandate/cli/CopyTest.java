package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.raft.RaftSettings;
import io.mandate.store.etcd.EtcdOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code mandate copy} says "in sync" only over equal data. */
@Tag("servers")
@Timeout(180)
class CopyTest {
    private static final int SOURCE = 0;
    private static final int DESTINATION = 1;

    /** A client port for the source at which the copy does not see it. */
    private static final int HIDDEN = 2;

    private static final int SMALL_REQUEST_BYTES = 64 << 10;

    @TempDir
    Path directory;

    private final List<Store> stores = new ArrayList<>();
    private List<Integer> ports = List.of();

    private record Store(Node node, ManagedChannel channel) implements AutoCloseable {
        KVGrpc.KVBlockingStub kv() {
            return KVGrpc.newBlockingStub(channel);
        }

        long put(String key, String value) {
            return kv().put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8(value))
                            .build())
                    .getHeader()
                    .getRevision();
        }

        long delete(String key) {
            return kv().deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .build())
                    .getHeader()
                    .getRevision();
        }

        List<String> content() {
            ByteString all = ByteString.copyFrom(new byte[1]);
            return kv()
                    .range(RangeRequest.newBuilder()
                            .setKey(all)
                            .setRangeEnd(all)
                            .build())
                    .getKvsList()
                    .stream()
                    .map(kv -> kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8())
                    .toList();
        }

        @Override
        public void close() {
            channel.shutdownNow();
            node.close();
        }
    }

    @BeforeEach
    void findPorts() throws Exception {
        ports = FreePorts.find(5);
    }

    @AfterEach
    void stopAll() {
        stores.forEach(Store::close);
    }

    private String url(int port) {
        return "http://127.0.0.1:" + ports.get(port);
    }

    /** Stores with one token and one peer port have one cluster id, as an etcd has before and after a restore. */
    private Store start(String data, int port, String token) throws Exception {
        RaftSettings raft = RaftSettings.DEFAULT;
        Node node = Node.start(NodeOptions.builder("only", directory.resolve(data))
                .listenClientUrls(List.of(URI.create(url(port))))
                .listenPeerUrl(URI.create(url(port == DESTINATION ? 3 : 4)))
                .clusterToken(token)
                .raft(new RaftSettings(
                        1,
                        raft.heartbeatMillis(),
                        raft.electionTimeoutMillis(),
                        raft.snapshotCount(),
                        port == DESTINATION ? SMALL_REQUEST_BYTES : raft.requestBytesMax()))
                .build());
        Store store = new Store(
                node,
                ManagedChannelBuilder.forAddress("127.0.0.1", ports.get(port))
                        .usePlaintext()
                        .build());
        stores.add(store);
        node.ready().get(60, TimeUnit.SECONDS);
        return store;
    }

    private RunningCommand copy(String... options) {
        return RunningCommand.start(
                Stream.concat(Stream.of("copy", "--from", url(SOURCE), "--to", url(DESTINATION)), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void awaitInSync(RunningCommand copy, long revision) {
        copy.awaitOut("level with revision " + revision + " ");
    }

    @ParameterizedTest
    @CsvSource({"other, 3, is now", "same, 0, has fallen from 3 to 2", "same, 3, is not the change that was copied"})
    void aReplacedSourceEndsTheCopyAndLeavesTheDestination(String token, int newKeys, String evidence)
            throws Exception {
        try (Store restored = start("restored", HIDDEN, token)) {
            restored.put("a", "1");
            for (int key = 0; key < newKeys; key++) {
                restored.put("new" + key, "");
            }
        }
        Store source = start("source", SOURCE, "same");
        Store destination = start("destination", DESTINATION, "destination");
        source.put("a", "1");
        long last = source.put("lost", "1");
        RunningCommand copy = copy();
        awaitInSync(copy, last);

        source.close();
        Store restored = start("restored", SOURCE, token);
        assertThat(copy.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(copy.err()).contains("--from was restored or replaced", evidence, "--overwrite");
        assertThat(copy.out()).hasSize(1);
        assertThat(destination.content()).containsExactly("a=1", "lost=1");

        assertThat(copy("--until-level").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(copy("--until-level", "--overwrite").exitCode()).isZero();
        assertThat(destination.content()).isEqualTo(restored.content());
    }

    @Test
    void compactedChangesAreFoundByComparingAndOnlyAChangeOfCopiedKeysAtTheDestinationEndsTheCopy() throws Exception {
        Store source = start("source", SOURCE, "source");
        Store destination = start("destination", DESTINATION, "destination");
        source.put("k/gone", "1");
        long first = source.put("k/changed", "1");
        RunningCommand copy = copy("--prefix", "k/");
        awaitInSync(copy, first);

        source.close();
        long last;
        try (Store hidden = start("source", HIDDEN, "source")) {
            hidden.delete("k/gone");
            hidden.put("k/changed", "2");
            last = hidden.put("k/new", "3");
            hidden.kv().compact(CompactionRequest.newBuilder().setRevision(last).build());
        }
        destination.put("other", "");
        start("source", SOURCE, "source");
        awaitInSync(copy, last);
        assertThat(destination.content()).containsExactly("k/changed=2", "k/new=3", "other=");

        destination.delete("k/new");
        assertThat(copy.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(copy.err()).contains("copied keys were changed at --to");
    }

    @Test
    void aPageThatWouldFillTheHeapFailsAsACopyExpectsIt() throws Exception {
        Store source = start("source", SOURCE, "source");
        for (int key = 0; key < 33; key++) {
            source.put("k" + key, "v".repeat(1 << 20));
        }
        RangeRequest.Builder page = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"));

        try (StoreClient client =
                new StoreClient(EtcdOptions.ofAddress("127.0.0.1:" + ports.get(SOURCE)), Duration.ofMinutes(1))) {
            assertThatThrownBy(() -> client.readPage(KVGrpc.getRangeMethod(), page.build()))
                    .hasMessageStartingWith("RESOURCE_EXHAUSTED");
            assertThat(client.readPage(
                                    KVGrpc.getRangeMethod(), page.setLimit(16).build())
                            .getKvsCount())
                    .isEqualTo(16);
        }
    }

    @Test
    void aValueThatIsTooLargeIsRefusedBeforeAnyChangeAndLargeBatchesAreSplit() throws Exception {
        Store source = start("source", SOURCE, "source");
        Store destination = start("destination", DESTINATION, "destination");
        destination.put("before", "");
        for (int key = 0; key < 40; key++) {
            source.put("k" + key, "v".repeat(SMALL_REQUEST_BYTES - 100));
        }
        source.put("z", "v".repeat(20 * SMALL_REQUEST_BYTES));
        RunningCommand refused = copy("--until-level", "--overwrite");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(refused.err()).contains("The key 'z'", "--max-request-bytes");
        assertThat(destination.content()).containsExactly("before=");

        long last = source.delete("z");
        RunningCommand copy = copy("--until-level", "--overwrite");
        assertThat(copy.exitCode()).as(copy.err()).isZero();
        assertThat(destination.content()).isEqualTo(source.content());
        assertThat(destination.put("token", "")).isStrictlyBetween(last + 1_000_000, RevisionClock.WIDE);
    }
}
