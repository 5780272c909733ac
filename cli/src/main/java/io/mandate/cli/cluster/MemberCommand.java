package io.mandate.cli.cluster;

import io.grpc.MethodDescriptor;
import io.mandate.cli.client.HexId;
import io.mandate.cli.client.RequestOptions;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.cli.output.Table;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.Member;
import io.mandate.etcdapi.MemberAddRequest;
import io.mandate.etcdapi.MemberAddResponse;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberPromoteRequest;
import io.mandate.etcdapi.MemberPromoteResponse;
import io.mandate.etcdapi.MemberRemoveRequest;
import io.mandate.etcdapi.MemberRemoveResponse;
import io.mandate.etcdapi.MemberUpdateRequest;
import io.mandate.etcdapi.MemberUpdateResponse;
import io.mandate.store.etcd.internal.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate member}. */
@Command(
        name = "member",
        description = "The members of a cluster: list, add, promote, remove, and change their peer URLs.",
        mixinStandardHelpOptions = true,
        addMethodSubcommands = false,
        synopsisSubcommandLabel = "COMMAND")
public final class MemberCommand implements Runnable {
    private static final List<String> HEADINGS = List.of("MEMBER", "NAME", "ROLE", "PEER URL", "CLIENT URLS");

    /**
     * Matches a valid member name: one that needs no quotes in a shell, and has none of the separators of
     * {@code --initial-cluster}.
     */
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.-]*");

    /** 0.0.0.0 and [::], however they are spelled. */
    private static final Pattern ANY_ADDRESS = Pattern.compile("(::ffff:(?=0[.:]0))?[0.:]+(%.*)?");

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Name a command: mandate member list | add | promote | remove | update");
    }

    private static void print(Output output, List<Member> members) {
        List<List<String>> rows = new ArrayList<>();
        for (Member member : members) {
            rows.add(List.of(
                    Long.toHexString(member.getID()),
                    isStarted(member) ? Fields.printable(member.getName()) : "-",
                    role(member),
                    String.join(",", member.getPeerURLsList()),
                    isStarted(member) ? String.join(",", member.getClientURLsList()) : "not started"));
        }
        output.print(members.stream().map(MemberCommand::fields).toList(), () -> Table.lines(HEADINGS, rows));
    }

    private static boolean isStarted(Member member) {
        return !member.getName().isEmpty();
    }

    private static String role(Member member) {
        return member.getIsLearner() ? "learner" : "voter";
    }

    private static Fields fields(Member member) {
        return new Fields()
                .with("member", Long.toHexString(member.getID()))
                .with("name", member.getName())
                .with("role", role(member))
                .with("peerUrls", String.join(",", member.getPeerURLsList()))
                .with("clientUrls", String.join(",", member.getClientURLsList()));
    }

    @Command(name = "list", description = "List the members.", mixinStandardHelpOptions = true)
    int list(@Mixin RequestOptions store) {
        try (StoreClient client = store.connect(null)) {
            print(store.output, members(client));
            return ExitCode.OK;
        }
    }

    private static List<Member> members(StoreClient client) {
        return client.read(
                        ClusterGrpc.getMemberListMethod(),
                        MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    @Command(
            name = "add",
            description = "Add a member, and print with which settings to start it.",
            mixinStandardHelpOptions = true)
    int add(
            @Mixin RequestOptions store,
            @Parameters(paramLabel = "NAME", description = "The name that the new node will have.") String name,
            @Parameters(paramLabel = "URL", description = "Its peer URL, as http://10.0.0.4:2380.") String url,
            @Option(names = "--learner", description = "It does not vote until it is promoted.") boolean learner) {
        String peerUrl = peerUrl(url);
        try (StoreClient client = store.connect(null)) {
            requireUsable(name, members(client));
            MemberAddResponse answer = client.write(
                    ClusterGrpc.getMemberAddMethod(),
                    MemberAddRequest.newBuilder()
                            .addPeerURLs(peerUrl)
                            .setIsLearner(learner)
                            .build());
            Member added = answer.getMember();
            String cluster = answer.getMembersList().stream()
                    .map(member -> (member.getID() == added.getID() ? name : nameInCluster(member)) + "="
                            + member.getPeerURLs(0))
                    .collect(Collectors.joining(","));
            store.output.print(
                    fields(added).with("initialCluster", cluster),
                    "member " + Long.toHexString(added.getID()) + " added; start it with an empty data directory:",
                    "mandate server --name " + name + " --initial-cluster-state existing --listen-peer-urls " + peerUrl
                            + " --initial-cluster " + cluster,
                    "Add its --data-dir and --listen-client-urls, and --groups and TLS as the others have.");
            return ExitCode.OK;
        }
    }

    /** Validates a peer URL, and normalizes it as a node normalizes its own peer URL. */
    private static String peerUrl(String url) {
        try {
            Endpoint endpoint = Endpoint.parse(url);
            if (ANY_ADDRESS.matcher(endpoint.host()).matches()) {
                throw new SettingException("URL '" + url + "' is where a node listens, not where others reach it:"
                        + " name its host or address, as http://10.0.0.4:2380");
            }
            return endpoint.toString();
        } catch (IllegalArgumentException refused) {
            throw new SettingException("URL: " + refused.getMessage());
        }
    }

    private static void requireUsable(String name, List<Member> members) {
        if (!NAME.matcher(name).matches()) {
            throw new SettingException(
                    "NAME '" + name + "' must consist of letters, digits, '_', '.' and '-', as node-4");
        }
        if (members.stream().anyMatch(member -> member.getName().equals(name))) {
            throw new SettingException(
                    "NAME '" + name + "' already belongs to a member: choose another name, or first remove the member");
        }
    }

    /** Sends a change, and prints the members after it. */
    private <Q, R> int change(
            RequestOptions store, MethodDescriptor<Q, R> method, Q request, Function<R, List<Member>> members) {
        try (StoreClient client = store.connect(null)) {
            print(store.output, members.apply(client.write(method, request)));
            return ExitCode.OK;
        }
    }

    /** Returns a member's name. A member that has not started has none yet, so its id in hexadecimal is used. */
    public static String nameInCluster(Member member) {
        return isStarted(member) ? member.getName() : Long.toHexString(member.getID());
    }

    @Command(
            name = "promote",
            description = "Let a learner vote. It must have caught up.",
            mixinStandardHelpOptions = true)
    int promote(
            @Mixin RequestOptions store,
            @Parameters(paramLabel = "ID", converter = HexId.Member.class, description = "The member, in hexadecimal.")
                    long memberId) {
        return change(
                store,
                ClusterGrpc.getMemberPromoteMethod(),
                MemberPromoteRequest.newBuilder().setID(memberId).build(),
                MemberPromoteResponse::getMembersList);
    }

    @Command(
            name = "remove",
            description = "Remove a member for good. Its process ends.",
            mixinStandardHelpOptions = true)
    int remove(
            @Mixin RequestOptions store,
            @Parameters(paramLabel = "ID", converter = HexId.Member.class, description = "The member, in hexadecimal.")
                    long memberId) {
        return change(
                store,
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(memberId).build(),
                MemberRemoveResponse::getMembersList);
    }

    @Command(
            name = "update",
            description = "Change the peer URL of a member, before it is restarted there.",
            mixinStandardHelpOptions = true)
    int update(
            @Mixin RequestOptions store,
            @Parameters(paramLabel = "ID", converter = HexId.Member.class, description = "The member, in hexadecimal.")
                    long memberId,
            @Parameters(paramLabel = "URL", description = "The new peer URL.") String url) {
        return change(
                store,
                ClusterGrpc.getMemberUpdateMethod(),
                MemberUpdateRequest.newBuilder()
                        .setID(memberId)
                        .addPeerURLs(peerUrl(url))
                        .build(),
                MemberUpdateResponse::getMembersList);
    }
}
