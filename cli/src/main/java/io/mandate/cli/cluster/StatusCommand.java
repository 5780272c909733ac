package io.mandate.cli.cluster;

import static io.mandate.etcdapi.MandateMetadata.GROUPS;
import static io.mandate.etcdapi.MandateMetadata.HELLO;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.mandate.cli.client.RequestOptions;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Table;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.store.etcd.EtcdSecurity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mandate status}. */
@Command(
        name = "status",
        description = {
            "Show each endpoint, and of a store with several groups each group: who leads, term, revision, "
                    + "size, errors.",
            "Exit code 3 if an endpoint does not answer or has no leader, or if the endpoints disagree on "
                    + "cluster, members or leader."
        },
        mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
    private static final List<String> HEADINGS =
            List.of("ENDPOINT", "GROUP", "MEMBER", "ROLE", "TERM", "REVISION", "APPLIED", "DATA", "ERRORS");

    /**
     * The prefix of the error that a node reports while it has not applied its log. Its revision and size are
     * meaningless then.
     */
    private static final String REVISION_UNKNOWN = "revision unknown";

    /**
     * The most rounds of requests while the endpoints disagree. They are asked one after the other, so a leader or a
     * member can change within a round.
     */
    private static final int ROUNDS_MAX = 4;

    private static final long PAUSE_MILLIS = 300;

    /** What one round of requests has found. */
    private static final class Round {
        final List<List<String>> rows = new ArrayList<>();
        final List<Fields> lines = new ArrayList<>();
        final Agreement agreement = new Agreement();
        boolean allAble = true;
    }

    @Mixin
    private RequestOptions store;

    @Option(
            names = "--group",
            paramLabel = "N",
            description = "The Raft group, in a store with several (default: all).")
    private @Nullable Integer onlyGroup;

    @Override
    public Integer call() throws InterruptedException {
        Round round;
        try (StoreClient client = store.connect(onlyGroup)) {
            round = askAll(client);
            for (int rounds = 1; rounds < ROUNDS_MAX && round.allAble && round.agreement.mayComeSoon(); rounds++) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                round = askAll(client);
            }
        }
        round.lines.forEach(store.output::print);
        List<List<String>> rows = round.rows;
        if (store.output.isTable()) {
            // Omit the group column if there is a single group, because it would only raise questions.
            boolean several = rows.stream().map(row -> row.get(1)).distinct().count() > 1 || onlyGroup != null;
            store.output.write(Table.lines(
                    several ? HEADINGS : withoutGroup(HEADINGS),
                    several
                            ? rows
                            : rows.stream().map(StatusCommand::withoutGroup).toList()));
        }
        round.agreement.difference().ifPresent(difference -> {
            throw new StoreException(difference);
        });
        return round.allAble ? ExitCode.OK : ExitCode.FAILED;
    }

    private Round askAll(StoreClient client) {
        Round round = new Round();
        boolean several = client.channels().size() > 1;
        client.channels().forEach((endpoint, channel) -> {
            boolean able;
            try {
                able = ask(endpoint, channel, round);
            } catch (StatusRuntimeException tokenRefused) {
                // Retry with a new auth token. Without a leader, each member accepts only the tokens that it has
                // issued.
                able = ask(endpoint, channel, round);
            }
            round.allAble &= able && (!several || askForMembers(endpoint, channel, round));
        });
        return round;
    }

    /** Requests the members as the endpoint itself knows them; false if it does not answer. */
    private boolean askForMembers(String endpoint, ManagedChannel channel, Round round) {
        try {
            round.agreement.add(
                    endpoint,
                    ClusterGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(store.timeout.toNanos(), TimeUnit.NANOSECONDS)
                            .memberList(MemberListRequest.getDefaultInstance())
                            .getMembersList());
            return true;
        } catch (StatusRuntimeException failed) {
            addFailure(endpoint, onlyGroup == null ? 0 : onlyGroup, failed, round);
            return false;
        }
    }

    private static void addFailure(String endpoint, int group, StatusRuntimeException failed, Round round) {
        String why = failed.getStatus().getCode().toString();
        round.rows.add(List.of(endpoint, Integer.toString(group), "-", "-", "-", "-", "-", "-", why));
        // Skip the other columns, so that the reason appears in the error column.
        round.lines.add(new Fields()
                .with("endpoint", endpoint)
                .absent(HEADINGS.size() - 2)
                .with("error", why));
    }

    private static List<String> withoutGroup(List<String> row) {
        List<String> rest = new ArrayList<>(row);
        rest.remove(1);
        return rest;
    }

    /**
     * Requests the status of a member, of one group or of all; false if the member does not answer or has no leader.
     */
    private boolean ask(String endpoint, ManagedChannel channel, Round round) {
        int group = onlyGroup == null ? 0 : onlyGroup;
        boolean able = true;
        try {
            int groups;
            do {
                AtomicReference<Metadata> answered = new AtomicReference<>(new Metadata());
                StatusResponse status = MaintenanceGrpc.newBlockingStub(channel)
                        .withInterceptors(
                                StoreClient.toGroup(
                                        onlyGroup == null ? group : 0), // with --group, the channel names it
                                MetadataUtils.newAttachHeadersInterceptor(hello()),
                                MetadataUtils.newCaptureMetadataInterceptor(answered, new AtomicReference<>()))
                        .withDeadlineAfter(store.timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .status(StatusRequest.getDefaultInstance());
                groups = groups(answered.get());
                round.agreement.add(endpoint, group, status);
                round.lines.add(fields(endpoint, group, groups, status));
                round.rows.add(row(endpoint, group, status));
                able &= status.getLeader() != 0;
                group++;
            } while (onlyGroup == null && group < groups);
            return able;
        } catch (StatusRuntimeException failed) {
            if (EtcdSecurity.isTokenRefused(failed.getStatus().getDescription())) {
                throw failed;
            }
            if (failed.getStatus().getCode() == Status.Code.INVALID_ARGUMENT) {
                throw new SettingException("--group: " + failed.getStatus().getDescription());
            }
            addFailure(endpoint, group, failed, round);
            return false;
        }
    }

    private static Metadata hello() {
        Metadata metadata = new Metadata();
        metadata.put(HELLO, "status");
        return metadata;
    }

    private static int groups(@Nullable Metadata answered) {
        String groups = answered == null ? null : answered.get(GROUPS);
        return groups == null ? 1 : Integer.parseInt(groups); // etcd has one group and does not send the number
    }

    private static String role(StatusResponse status) {
        if (status.getLeader() == 0) {
            return "no leader";
        }
        if (status.getIsLearner()) {
            return "learner";
        }
        return status.getLeader() == status.getHeader().getMemberId() ? "leader" : "follower";
    }

    private static List<String> row(String endpoint, int group, StatusResponse status) {
        boolean unknown = status.getErrorsList().stream().anyMatch(error -> error.startsWith(REVISION_UNKNOWN));
        return List.of(
                endpoint,
                Integer.toString(group),
                Long.toHexString(status.getHeader().getMemberId()),
                role(status),
                Long.toString(status.getRaftTerm()),
                unknown ? "unknown" : Long.toString(status.getHeader().getRevision()),
                Long.toString(status.getRaftAppliedIndex()),
                unknown ? "unknown" : Table.bytes(status.getDbSize()),
                status.getErrorsCount() == 0 ? "-" : String.join("; ", status.getErrorsList()));
    }

    private static Fields fields(String endpoint, int group, int groups, StatusResponse status) {
        return new Fields()
                .with("endpoint", endpoint)
                .with("group", groups > 1 ? Integer.valueOf(group) : null)
                .with("member", Long.toHexString(status.getHeader().getMemberId()))
                .with("role", role(status))
                .with("term", status.getRaftTerm())
                .withExact("revision", status.getHeader().getRevision())
                .with("applied", status.getRaftAppliedIndex())
                .with("dataBytes", status.getDbSize())
                .with("errors", String.join("; ", status.getErrorsList()));
    }
}
