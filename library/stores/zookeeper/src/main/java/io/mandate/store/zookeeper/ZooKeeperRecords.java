package io.mandate.store.zookeeper;

import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The {@link CasStore} on ZooKeeper, with one persistent znode for each record. The first write creates the znode and
 * its parents. Thread-safe.
 *
 * <p>A ZooKeeper server answers reads from its local copy, which may be stale. So each read follows a no-op transaction
 * on the same connection: a majority commits it, and the server applies it after all earlier acknowledged writes. A
 * {@code sync} is not enough (ZooKeeper Internals, "Consistency Guarantees"), because a leader answers it locally, even
 * if a follower has applied more or the leader has been replaced (ZOOKEEPER-1675).
 */
final class ZooKeeperRecords implements CasStore, RequestTimeout.Owner {
    /** The record size from which an error message mentions the size, because it may be why the connection was lost. */
    private static final int LONG_RECORD_BYTES = 65_536;

    private static final int ANY_VERSION = -1;
    private static final byte[] NO_CONTENT = {};

    /**
     * The result of a write.
     *
     * @param stat the znode's metadata after the write, or null if it was not written
     */
    private record Written(Code code, @Nullable Stat stat) {
        Stat requireStat() {
            return Objects.requireNonNull(stat);
        }
    }

    private final CasGuarantees guarantees;
    private final String root;
    private final List<ACL> acl;
    private final Failures failures;
    private final RecordWatches watches = new RecordWatches();
    final Connection connection;

    ZooKeeperRecords(ZooKeeperOptions options) {
        this.guarantees =
                CasGuarantees.of("ZooKeeper at " + options.servers(), true).withWatches();
        this.root = options.path();
        this.acl = options.creatorOnly() ? ZooDefs.Ids.CREATOR_ALL_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE;
        this.failures = new Failures(guarantees.store(), root);
        OpenRecords open = new OpenRecords(guarantees.store(), root);
        this.connection = new Connection(
                guarantees.store(), options, options.clientConfig(guarantees.recordBytesMax()), (client, logins) -> {
                    watches.begin(client);
                    if (options.creatorOnly()) {
                        open.begin(client, logins);
                    }
                });
    }

    @Override
    public RequestTimeout requestTimeout() {
        return connection.timeout();
    }

    @Override
    public CasGuarantees guarantees() {
        return guarantees;
    }

    private String pathOf(String name) {
        return root + "/" + name;
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return readAll(List.of(name)).thenApply(found -> found.getFirst());
    }

    @Override
    public CompletableFuture<List<VersionedRecord>> readAll(List<String> names) {
        return connection.ask(
                names.stream().allMatch(CasStore::isLease),
                client -> readBarrier(client)
                        .thenCombine(
                                RequestLimits.oneByOne(names, name -> read(client, pathOf(name))),
                                (passed, found) -> found));
    }

    /**
     * Commits a no-op transaction, so that following reads are current. The transaction only checks that the root
     * exists, and ZooKeeper commits it even if that check fails.
     */
    private CompletableFuture<Boolean> readBarrier(ZooKeeper client) {
        CompletableFuture<Code> checked = new CompletableFuture<>();
        client.multi(
                List.of(Op.check(root.isEmpty() ? "/" : root, ANY_VERSION)),
                (result, asked, context, results) -> checked.complete(Failures.codeOf(result)),
                null);
        return checked.thenApply(code -> {
            if (code == Code.OK || code == Code.NONODE || code == Code.NOAUTH) {
                return true;
            }
            throw failures.of(code, "read what is committed");
        });
    }

    private CompletableFuture<VersionedRecord> read(ZooKeeper client, String path) {
        CompletableFuture<VersionedRecord> found = new CompletableFuture<>();
        client.getData(
                path,
                false,
                (result, asked, context, data, stat) -> {
                    Code code = Failures.codeOf(result);
                    switch (code) {
                        case OK ->
                            found.complete(new VersionedRecord(
                                    data == null ? "" : new String(data, StandardCharsets.UTF_8),
                                    ZnodeVersion.of(stat).toString()));
                        case NONODE -> found.complete(VersionedRecord.ABSENT);
                        default -> found.completeExceptionally(failures.of(code, "read " + path));
                    }
                },
                null);
        return found;
    }

    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        return connection.ask(false, client -> readBarrier(client).thenCompose(passed -> children(client, prefix)));
    }

    private CompletableFuture<Set<String>> children(ZooKeeper client, String prefix) {
        String path = pathOf(prefix.substring(0, prefix.length() - 1));
        CompletableFuture<Set<String>> found = new CompletableFuture<>();
        client.getChildren(
                path,
                false,
                (result, asked, context, children) -> {
                    Code code = Failures.codeOf(result);
                    switch (code) {
                        case OK ->
                            found.complete(children.stream().map(prefix::concat).collect(Collectors.toSet()));
                        case NONODE -> found.complete(Set.of());
                        default -> found.completeExceptionally(failures.of(code, "list " + path));
                    }
                },
                null);
        return found;
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
        return connection.ask(
                CasStore.isLease(name),
                client -> expectedVersion.isEmpty()
                        ? create(client, pathOf(name), bytes)
                        : replace(client, pathOf(name), ZnodeVersion.parse(expectedVersion), bytes));
    }

    /** Creates a znode, and those above it that are missing. */
    private CompletionStage<Optional<String>> create(ZooKeeper client, String path, byte[] content) {
        CompletableFuture<Written> created = new CompletableFuture<>();
        client.create(
                path,
                content,
                acl,
                CreateMode.PERSISTENT,
                (result, asked, context, name, stat) -> created.complete(new Written(Failures.codeOf(result), stat)),
                null);
        return created.thenCompose(answer -> switch (answer.code) {
            case OK ->
                CompletableFuture.completedFuture(
                        Optional.of(ZnodeVersion.of(answer.requireStat()).toString()));
            case NODEEXISTS -> CompletableFuture.completedFuture(Optional.empty());
            case NONODE ->
                create(client, path.substring(0, path.lastIndexOf('/')), NO_CONTENT)
                        .thenCompose(parent -> create(client, path, content));
            default -> CompletableFuture.failedFuture(failures.of(answer.code, write(path, content)));
        });
    }

    private CompletionStage<Optional<String>> replace(
            ZooKeeper client, String path, ZnodeVersion expected, byte[] content) {
        if (!expected.isComparable()) {
            return CompletableFuture.failedFuture(new StoreException(path + " of " + guarantees.store()
                    + " was written 2^32 times, and ZooKeeper cannot compare such a version: write the same content to"
                    + " it once more, by another client"));
        }
        CompletableFuture<Written> replaced = expected.isLastComparable()
                ? setTwice(client, path, expected, content)
                : set(client, path, expected, content);
        return replaced.thenApply(answer -> switch (answer.code) {
            case OK -> Optional.of(versionAfter(expected, path, answer.requireStat()));
            case BADVERSION, NONODE -> Optional.empty();
            default -> throw failures.of(answer.code, write(path, content));
        });
    }

    private static CompletableFuture<Written> set(
            ZooKeeper client, String path, ZnodeVersion expected, byte[] content) {
        CompletableFuture<Written> replaced = new CompletableFuture<>();
        client.setData(
                path,
                content,
                expected.writes(),
                (result, asked, context, stat) -> replaced.complete(new Written(Failures.codeOf(result), stat)),
                null);
        return replaced;
    }

    /**
     * Writes twice in one transaction, so that the znode skips the version -1. ZooKeeper reads -1 as "any version", so
     * no conditional write could expect it.
     */
    private static CompletableFuture<Written> setTwice(
            ZooKeeper client, String path, ZnodeVersion expected, byte[] content) {
        CompletableFuture<Written> replaced = new CompletableFuture<>();
        client.multi(
                List.of(Op.setData(path, NO_CONTENT, expected.writes()), Op.setData(path, content, ANY_VERSION)),
                (result, asked, context, results) -> {
                    Code code = Failures.codeOf(result);
                    Stat stat = code == Code.OK ? ((OpResult.SetDataResult) results.get(1)).getStat() : null;
                    replaced.complete(new Written(code, stat));
                },
                null);
        return replaced;
    }

    private static String write(String path, byte[] content) {
        return "write " + path
                + (content.length < LONG_RECORD_BYTES
                        ? ""
                        : " of " + content.length + " bytes, which jute.maxbuffer of its servers must allow");
    }

    private String versionAfter(ZnodeVersion expected, String path, Stat written) {
        if (expected.isOfEarlierZnode(written)) {
            throw new StoreException(path + " of " + guarantees.store()
                    + " was deleted and created again, and this write may have overwritten another client's write:"
                    + " leave the znodes below " + root + " alone while there are elections");
        }
        return ZnodeVersion.of(written).toString();
    }

    @Override
    public Watch watch(String name, Runnable changed) {
        return watches.add(pathOf(name), changed);
    }

    @Override
    public void close() {
        connection.close();
    }
}
