package io.mandate.server.etcd;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.etcd.EtcdApiFixture.assertRefused;
import static io.mandate.server.etcd.EtcdApiFixture.bytes;
import static io.mandate.server.etcd.EtcdApiFixture.put;
import static io.mandate.server.etcd.EtcdApiFixture.range;
import static io.mandate.server.etcd.EtcdApiFixture.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status.Code;
import io.grpc.StatusException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.mandate.etcdapi.AuthDisableRequest;
import io.mandate.etcdapi.AuthEnableRequest;
import io.mandate.etcdapi.AuthRoleAddRequest;
import io.mandate.etcdapi.AuthRoleGrantPermissionRequest;
import io.mandate.etcdapi.AuthStatusRequest;
import io.mandate.etcdapi.AuthUserAddRequest;
import io.mandate.etcdapi.AuthUserGrantRoleRequest;
import io.mandate.etcdapi.AuthUserRevokeRoleRequest;
import io.mandate.etcdapi.AuthenticateRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.Permission;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.PutResponse;
import io.mandate.etcdapi.SnapshotRequest;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.etcdapi.console.ConsoleGrpc;
import io.mandate.etcdapi.console.JobRequest;
import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.etcdapi.election.ElectionGrpc;
import io.mandate.etcdapi.election.LeaderRequest;
import io.mandate.etcdapi.election.LeaderResponse;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.auth.Tokens;
import io.mandate.server.http.gateway.GatewayPaths;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.watch.WatchLimits;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the differential test cannot ask etcd: groups, nodes that lag, streams that lose their permission, request ids,
 * the audit log.
 */
@Timeout(60)
class AccessTest {
    private static final String DENIED = "etcdserver: permission denied";
    private static final String JOB_RECORD = """
            mandate-job-1
            holder\tapp\t12\tevery PT1S
            control\tactive\t-\t-
            progress\t2026-01-01T00:00:00Z\t2026-01-01T00:00:00Z\t-
            totals\t-\t0\t0\t0""";

    @TempDir
    private Path directory;

    private EtcdApiFixture api;
    private String root;
    private String app;

    @BeforeEach
    void enable() {
        api = new EtcdApiFixture(
                2,
                1 << 30,
                WatchLimits.DEFAULT,
                new AuthOptions(Duration.ofMinutes(5), null, 4, false, directory.resolve("audit")));
        for (String name : List.of("root", "app")) {
            api.auth()
                    .userAdd(AuthUserAddRequest.newBuilder()
                            .setName(name)
                            .setPassword("secret")
                            .build());
            api.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            api.auth()
                    .userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                            .setUser(name)
                            .setRole(name)
                            .build());
        }
        api.auth()
                .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("app")
                        .setPerm(Permission.newBuilder()
                                .setPermType(Permission.Type.READWRITE)
                                .setKey(bytes("a"))
                                .setRangeEnd(bytes("b")))
                        .build());
        api.auth().authEnable(AuthEnableRequest.getDefaultInstance());
        root = logIn("root", "secret");
        app = logIn("app", "secret");
    }

    @AfterEach
    void close() {
        api.close();
    }

    private String logIn(String name, String password) {
        return api.auth()
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    /** In group 1, which does not have the users itself. */
    private static <S extends AbstractStub<S>> S as(String token, S stub) {
        return with(with(stub, "token", token), "mandate-group", "1");
    }

    private void revoke() {
        as(root, api.auth())
                .userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                        .setName("app")
                        .setRole("app")
                        .build());
    }

    private BlockingClientCall<WatchRequest, WatchResponse> watch(String end) throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> watch =
                as(app, WatchGrpc.newBlockingV2Stub(api.channel)).watch();
        watch.write(WatchRequest.newBuilder()
                .setCreateRequest(
                        WatchCreateRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes(end)))
                .build());
        return watch;
    }

    /** docs/server/security.md has this list, with the reasons. */
    @Test
    void aClientThatIsNoUserReachesOnlyTheseMethods() throws Exception {
        Map<String, String> reached = new TreeMap<>();
        for (ServerServiceDefinition service : api.api.services()) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                String answer = anonymously(method.getMethodDescriptor());
                if (!answer.contains("user name is empty")) {
                    reached.put(method.getMethodDescriptor().getFullMethodName(), answer);
                }
            }
        }
        assertThat(reached)
                .containsOnlyKeys(
                        "etcdserverpb.Auth/AuthStatus",
                        "etcdserverpb.Auth/Authenticate",
                        "etcdserverpb.Maintenance/Downgrade",
                        "grpc.health.v1.Health/Check",
                        "grpc.health.v1.Health/Watch");
        assertThat(reached.get("etcdserverpb.Maintenance/Downgrade")).contains("UNIMPLEMENTED");
    }

    @Test
    void everyUserGetsTheStatusAndAnybodyLearnsThatALoginIsNeeded() {
        assertThat(as(app, api.maintenance())
                        .status(StatusRequest.getDefaultInstance())
                        .getDbSizeQuota())
                .isEqualTo(api.api.groupQuotaBytes());
        AuthStatusRequest request = AuthStatusRequest.getDefaultInstance();
        assertThat(api.auth().authStatus(request).getEnabled()).isTrue();
        assertThat(as(app, api.auth()).authStatus(request).getEnabled()).isTrue();
        assertThatThrownBy(() -> as("expired.1", api.auth()).authStatus(request))
                .hasMessageContaining("invalid auth token");
    }

    @Test
    void aRangeStreamNeedsThePermissionForAllItsKeys() {
        assertThat(as(app, api.kv()).rangeStream(range("a", "b"))).toIterable().hasSize(1);
        assertThatThrownBy(as(app, api.kv()).rangeStream(range("a", "c"))::next).hasMessageContaining(DENIED);
    }

    private <Q, A> String anonymously(MethodDescriptor<Q, A> method) throws InterruptedException {
        Message empty = (Message) method.parseRequest(InputStream.nullInputStream());
        Q request =
                method.parseRequest(wellFormed(empty.toBuilder()).toByteString().newInput());
        try {
            return String.valueOf(
                    ClientCalls.blockingV2ServerStreamingCall(api.channel, method, CallOptions.DEFAULT, request)
                            .read());
        } catch (StatusException refused) {
            return refused.toString();
        }
    }

    private static Message wellFormed(Message.Builder request) {
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.getName().equals("key")) {
                request.setField(field, bytes("a"));
            } else if (field.getName().equals("leader") || field.getName().equals("create_request")) {
                request.setField(field, wellFormed(request.newBuilderForField(field)));
            }
        }
        return request.build();
    }

    private BlockingClientCall<?, View> console(String token, ViewRequest.Section section, String prefix) {
        return as(token, ConsoleGrpc.newBlockingV2Stub(api.channel))
                .observe(ViewRequest.newBuilder()
                        .setSection(section)
                        .setKey(prefix)
                        .setName("hidden")
                        .build());
    }

    @Test
    void theConsoleShowsAUserOnlyWhatThatUserMayRead() throws Exception {
        KVGrpc.KVBlockingStub keys = as(root, KVGrpc.newBlockingStub(api.channel));
        for (String election : List.of("app", "hidden", "hidden/0")) {
            long lease = as(root, LeaseGrpc.newBlockingStub(api.channel))
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                    .getID();
            keys.put(PutRequest.newBuilder()
                    .setKey(bytes(election + "/" + Long.toHexString(lease)))
                    .setLease(lease)
                    .build());
        }
        keys.put(PutRequest.newBuilder()
                .setKey(bytes("hidden/assignment/plan"))
                .setValue(bytes("mandate-plan-1\npartitions 1\n"))
                .build());

        for (ViewRequest.Section section : EnumSet.range(ViewRequest.Section.ELECTIONS, ViewRequest.Section.KEYS)) {
            assertThat(console(root, section, "").read().toString()).contains("hidden");
            assertThat(console(app, section, "").read().toString()).doesNotContain("hidden");
        }
        assertThat(console(app, ViewRequest.Section.NODES, "").read().getNotice())
                .contains("root");
        BlockingClientCall<?, View> own = console(app, ViewRequest.Section.ELECTIONS, "a");
        assertThat(own.read().getElectionsCount()).isOne();
        revoke();
        eventually("the open console shows nothing", () -> own.read().getElectionsCount() == 0);
    }

    @Test
    void theConsoleSteersMorePartitionsThanATableShows() {
        String jobs = "mandate/history/big/";
        as(root, api.kv()).put(put(jobs + "job/=bill/state", JOB_RECORD.replace("active", "paused")));
        for (int index = 0; index < 256; index++) {
            as(root, api.kv()).put(put(jobs + "jobs/=bill~" + index + "of256", ""));
            as(root, api.kv()).put(put(jobs + "job/=bill~" + index + "of256/state", JOB_RECORD));
        }

        as(root, ConsoleGrpc.newBlockingStub(api.channel))
                .steerJob(JobRequest.newBuilder()
                        .setElection("big")
                        .setName("bill")
                        .setAction(JobRequest.Action.PAUSE)
                        .build());

        assertThat(as(root, api.kv())
                        .range(range(jobs + "job/=bill~9of256/state"))
                        .getKvs(0)
                        .getValue()
                        .toStringUtf8())
                .contains("paused");
    }

    @Test
    void theConsoleSteersAJobOnlyForAUserWhoMayWriteItsRecord() throws Exception {
        String record = "mandate/history/app/job/=bill/state";
        as(root, api.kv()).put(put(record, JOB_RECORD));
        JobRequest pause = JobRequest.newBuilder()
                .setElection("app")
                .setName("bill")
                .setAction(JobRequest.Action.PAUSE)
                .build();
        ConsoleGrpc.ConsoleBlockingStub stub = ConsoleGrpc.newBlockingStub(api.channel);
        assertThat(console(app, ViewRequest.Section.JOBS, "").read().getJobsCount())
                .isZero();
        assertRefused(() -> as(app, stub).steerJob(pause), Code.PERMISSION_DENIED, DENIED);

        grantToApp(record, Permission.Type.READ);
        assertRefused(() -> as(app, stub).steerJob(pause), Code.PERMISSION_DENIED, DENIED);
        assertThat(console(app, ViewRequest.Section.JOBS, "").read().getJobs(0))
                .matches(job -> job.getUnreadable().isEmpty() && !job.getPaused() && !job.getMaySteer());

        grantToApp(record, Permission.Type.READWRITE);
        as(app, stub).steerJob(pause);
        assertThat(console(app, ViewRequest.Section.JOBS, "").read().getJobs(0))
                .matches(job -> job.getPaused() && job.getMaySteer());
        eventually(
                "the audit log names the job",
                () -> Files.readString(directory.resolve("audit")).replace('"', '\''),
                log -> log.contains("{'election':'app','name':'bill','action':'PAUSE'},'code':'OK'"));
        assertThatThrownBy(() ->
                        as(root, stub).steerJob(pause.toBuilder().setName("bil").build()))
                .hasMessageContaining("NOT_FOUND");
        as(root, api.auth()).authDisable(AuthDisableRequest.getDefaultInstance());
        assertThatThrownBy(() -> stub.steerJob(pause)).hasMessageContaining("without users");
    }

    private void grantToApp(String key, Permission.Type type) {
        as(root, api.auth())
                .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("app")
                        .setPerm(Permission.newBuilder().setPermType(type).setKey(bytes(key)))
                        .build());
    }

    @Test
    void consolesAreLimitedAndAClosedOneMakesRoom() throws Exception {
        List<BlockingClientCall<?, View>> open = new ArrayList<>();
        for (int i = 0; i < 28; i++) {
            open.add(console(app, ViewRequest.Section.KEYS, "a"));
            open.get(i).read();
        }
        assertThatThrownBy(console(app, ViewRequest.Section.KEYS, "a")::read).hasMessageContaining("28 consoles");
        BlockingClientCall<?, View> ofRoot = console(root, ViewRequest.Section.KEYS, "a");
        assertThat(ofRoot.read()).isNotNull();
        ofRoot.cancel("closed", null);

        open.get(0).cancel("closed", null);

        eventually("there is room", () -> catchThrowable(console(app, ViewRequest.Section.KEYS, "a")::read) == null);
    }

    @Test
    void everyMethodOfEtcdHasAPathInTheGateway() {
        assertThat(api.api.services().stream()
                        .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                        .filter(method -> !method.getFullMethodName().startsWith("grpc.")))
                .allMatch(GatewayPaths.METHODS::containsValue);
    }

    @Test
    void aChangeIsAcknowledgedOnlyWhenAllGroupsAreFenced() {
        MemoryReplica other = api.replicas.get(1);
        other.failWith(ReplicationException.Kind.TIMED_OUT);
        assertThatThrownBy(this::revoke).hasMessageContaining("timed out");
        other.failWith(null);
        assertThatThrownBy(this::revoke).hasMessageContaining("not granted");
        assertThat(other.keyspace().authFence())
                .isEqualTo(api.replica.keyspace().auth().version());
    }

    @Test
    void aNodeThatHasMissedARevocationNeitherWritesNorReadsNorSendsEventsByIt() throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> watch = watch("b");
        assertThat(watch.read().getCanceled()).isFalse();
        MemoryReplica group = api.replicas.get(1);
        CompletableFuture<Void> groupCaughtUp = new CompletableFuture<>();
        CompletableFuture<Void> zeroCaughtUp = new CompletableFuture<>();
        group.holdBarriers(groupCaughtUp);
        group.holdProposals(groupCaughtUp);
        api.replica.holdBarriers(zeroCaughtUp);
        int asked = group.barriers.get() + group.proposed.size();
        KVGrpc.KVFutureStub kv = as(app, KVGrpc.newFutureStub(api.channel));
        List<Future<?>> calls = List.of(kv.put(put("a", "late")), kv.range(range("a")));
        eventually("both to pass the first check", () -> group.barriers.get() + group.proposed.size() == asked + 2);

        group.apply(
                Request.of(new Command.AuthFence(api.replica.keyspace().auth().version() + 2)));
        long revision = group.apply(Request.of(TxnOperation.Put.of(Bytes.utf8("a"), Bytes.utf8("secret"))))
                .revision();
        groupCaughtUp.complete(null);
        api.replica.apply(Request.of(AuthChange.of(AuthChange.Kind.REVOKE_ROLE, "app", "app")));
        zeroCaughtUp.complete(null);

        assertThat(calls).allSatisfy(call -> assertThatThrownBy(call::get).hasMessageContaining(DENIED));
        assertThat(group.keyspace().revision()).isEqualTo(revision);
        assertThat(watch.read().getCancelReason()).endsWith(DENIED);
    }

    @Test
    void watchersAndObserversEndWithTheirPermission() throws Exception {
        assertThat(watch("\0").read().getCancelReason())
                .as("all keys from an allowed one on")
                .endsWith(DENIED);
        as(app, api.kv()).put(put("a/1", "leader"));
        BlockingClientCall<WatchRequest, WatchResponse> watch = watch("b");
        Iterator<LeaderResponse> leaders = as(app, ElectionGrpc.newBlockingStub(api.channel))
                .observe(LeaderRequest.newBuilder().setName(bytes("a")).build());
        assertThat(watch.read().getCanceled()).isFalse();
        assertThat(leaders.next().hasKv()).isTrue();

        revoke();

        assertThat(watch.read().getCancelReason()).endsWith(DENIED);
        assertRefused(leaders::next, Code.UNKNOWN, DENIED);
    }

    @Test
    void aRequestIdDoesNotFetchTheAnswerOfAnotherUser() {
        as(root, api.lease())
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(5).setTTL(600).build());
        as(root, api.kv()).put(put("z", "secret"));
        KVGrpc.KVBlockingStub once = with(api.kv(), "mandate-request-id", "5/1");
        PutRequest swap = put("z", "next").toBuilder().setPrevKv(true).build();
        PutResponse first = as(root, once).put(swap);

        assertThatThrownBy(() -> as(app, once).put(put("a", "v"))).hasMessageStartingWith("ABORTED");
        assertThat(as(root, once).put(swap)).isEqualTo(first);
    }

    @Test
    void aSimpleTokenLastsWhileItIsUsed() {
        AtomicLong seconds = new AtomicLong();
        Tokens tokens = new Tokens(AuthOptions.DEFAULT, api.replica, () -> Instant.ofEpochSecond(seconds.get()));
        api.replica.addListener(tokens);
        String token = tokens.issue("app", api.replica.keyspace().auth(), false).join();
        for (int pause : List.of(299, 299, 300)) {
            seconds.addAndGet(pause);
            assertThat(tokens.use(token).isPresent()).isEqualTo(pause < 300);
        }
        assertThat(api.replica.proposed.toString()).doesNotContain(token);
    }

    @Test
    void guessesAreThrottled() {
        eventually(
                "a throttled login",
                () -> catchThrowable(() -> logIn("app", "guess")).getMessage(),
                text -> text.contains("too many failed logins"));
    }

    @Test
    void theAuditLogSaysWhoDidWhatAndHasNoSecret() throws Exception {
        as(app, api.kv())
                .txn(TxnRequest.newBuilder()
                        .addSuccess(EtcdApiFixture.operation(put("a\n", "secret")))
                        .build());
        assertRefused(() -> as(app, api.kv()).range(range("z")), Code.PERMISSION_DENIED, DENIED);
        watch("b").read();

        String log = eventually(
                "the last line", () -> Files.readString(directory.resolve("audit")), text -> text.contains("Watch"));
        assertThat(log).doesNotContain("secret", app, root);
        assertThat(log.replace('"', '\''))
                .contains(
                        "'user':'app','from':'in-process','group':1,'method':'Txn'",
                        "{'success':[{'request_put':{'key':'a\\\\x0a'}}],'succeeded':true},'code':'OK'",
                        "'request':{'key':'z'},'code':'PERMISSION_DENIED'",
                        "'method':'Authenticate','request':{'name':'app'},'code':'OK'",
                        "{'key':'a','range_end':'b'}},'code':'OK'");
    }

    /**
     * Starts a call while the node does not know yet that authentication is enabled, which it learns at its barrier.
     */
    private void assertRefusedAfterCatchingUp(Runnable anonymous) {
        as(root, api.auth()).authDisable(AuthDisableRequest.getDefaultInstance());
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        api.replica.holdBarriers(barrier);
        int asked = api.replica.barriers.get();
        CompletableFuture<Void> call = CompletableFuture.runAsync(anonymous);
        eventually("the barrier", () -> api.replica.barriers.get() > asked || call.isDone());
        api.replica.apply(Request.of(AuthChange.of(AuthChange.Kind.ENABLE, "", "")));
        barrier.complete(null);
        assertThatThrownBy(call::join).hasMessageContaining("user name is empty");
    }

    @Test
    void aNodeThatHasJustStartedServesNoLocalReadByItsOldUsers() {
        api.replica.caughtUp = false;
        assertRefusedAfterCatchingUp(() ->
                api.kv().range(range("a").toBuilder().setSerializable(true).build()));
    }

    @Test
    void aSnapshotIsCheckedAgainWhenItHasBeenTaken() {
        assertRefusedAfterCatchingUp(() ->
                api.maintenance().snapshot(SnapshotRequest.getDefaultInstance()).next());
    }

    @Test
    void theAuditLogHasAllKeysOfAWriteAndFewOfARefusal() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(0, 4).forEach(i -> txn.addSuccess(EtcdApiFixture.operation(put("z" + i, "v"))));
        assertRefused(() -> as(app, api.kv()).txn(txn.build()), Code.PERMISSION_DENIED, DENIED);
        as(root, api.kv()).txn(txn.build());

        List<String> lines = eventually(
                "both lines",
                () -> Files.readAllLines(directory.resolve("audit")).stream()
                        .filter(line -> line.contains("Txn"))
                        .toList(),
                found -> found.size() == 2);
        assertThat(lines.get(0)).contains("z0", "truncated").doesNotContain("z3");
        assertThat(lines.get(1)).contains("z3");
    }

    @Test
    void rootAloneLogsInAtANodeWithoutAMajority() {
        api.replica.leaderKnown(false);
        api.replica.failWith(ReplicationException.Kind.TIMED_OUT);
        assertThat(as(logIn("root", "secret"), api.maintenance())
                        .status(StatusRequest.getDefaultInstance())
                        .hasHeader())
                .isTrue();
        assertThatThrownBy(() -> logIn("root", "guess")).hasMessageContaining("authentication failed");
        assertThatThrownBy(() -> logIn("app", "secret")).hasMessageContaining("timed out");
    }
}
