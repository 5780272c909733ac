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
import io.mandate.cli.support.ExitCode;
import io.mandate.cli.support.Fields;
import io.mandate.cli.support.SettingException;
import io.mandate.cli.support.Table;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.store.etcd.EtcdSecurity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            "Exit code 3 if an endpoint does not answer, has no leader, or belongs to another cluster."
        },
        mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
    private static final List<String> HEADINGS =
            List.of("ENDPOINT", "GROUP", "MEMBER", "ROLE", "TERM", "REVISION", "APPLIED", "DATA", "ERRORS");

    @Mixin
    private RequestOptions store;

    @Option(
            names = "--group",
            paramLabel = "N",
            description = "The Raft group, in a store with several (default: all).")
    private @Nullable Integer onlyGroup;

    @Override
    public Integer call() {

        List<List<String>> rows = new ArrayList<>();
        boolean allAble = true;
        // An endpoint of each cluster that has answered, by the id of that.
        Map<Long, String> clusters = new LinkedHashMap<>();
        try (StoreClient client = store.connect(onlyGroup)) {
            for (Map.Entry<String, ManagedChannel> endpoint : client.channels().entrySet()) {
                try {
                    allAble &= ask(endpoint.getKey(), endpoint.getValue(), rows, clusters);
                } catch (StatusRuntimeException tokenRefused) {
                    // Without a leader each member has tokens of its own.
                    allAble &= ask(endpoint.getKey(), endpoint.getValue(), rows, clusters);
                }
            }
        }
        if (store.output.isTable()) {
            // With a single group, the column would only raise questions.
            boolean several = rows.stream().map(row -> row.get(1)).distinct().count() > 1 || onlyGroup != null;
            store.output.write(Table.lines(
                    several ? HEADINGS : withoutGroup(HEADINGS),
                    several
                            ? rows
                            : rows.stream().map(StatusCommand::withoutGroup).toList()));
        }
        if (clusters.size() > 1) {
            throw new StoreException(String.join(" and ", clusters.values())
                    + " belong to different clusters: check the endpoints,"
                    + " and whether a node was started on an empty disk");
        }
        return allAble ? ExitCode.OK : ExitCode.FAILED;
    }

    private static List<String> withoutGroup(List<String> row) {
        List<String> rest = new ArrayList<>(row);
        rest.remove(1);
        return rest;
    }

    /**
     * Requests the status of a member, of one group or of all; false if the member does not answer or has no leader.
     */
    private boolean ask(String endpoint, ManagedChannel channel, List<List<String>> rows, Map<Long, String> clusters) {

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
                clusters.putIfAbsent(status.getHeader().getClusterId(), endpoint);
                store.output.print(fields(endpoint, group, groups, status));
                rows.add(row(endpoint, group, status));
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
            String why = failed.getStatus().getCode().toString();
            rows.add(List.of(endpoint, Integer.toString(group), "-", "-", "-", "-", "-", "-", why));
            // In the column of the errors.
            store.output.print(new Fields()
                    .with("endpoint", endpoint)
                    .absent(HEADINGS.size() - 2)
                    .with("error", why));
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
        return List.of(
                endpoint,
                Integer.toString(group),
                Long.toHexString(status.getHeader().getMemberId()),
                role(status),
                Long.toString(status.getRaftTerm()),
                Long.toString(status.getHeader().getRevision()),
                Long.toString(status.getRaftAppliedIndex()),
                Table.bytes(status.getDbSize()),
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
