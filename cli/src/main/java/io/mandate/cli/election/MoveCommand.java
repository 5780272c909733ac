package io.mandate.cli.election;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.connect.ClientLoop;
import io.mandate.cli.connect.EndpointOptions;
import io.mandate.cli.connect.StoreAddress;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.election.Election;
import io.mandate.election.ElectionMove;
import io.mandate.election.Jobs;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate move}. */
@Command(
        name = "move",
        description = {
            "Hand an election, with its jobs and guarded resources, to the store of --store, while its candidates run.",
            "Without --from it stays in that store and gets larger tokens, as it needs after a restore."
        },
        footer = {
            "",
            "Exit codes: 0 done, now or before; 2 wrong usage; 3 a store could not be reached, or a holder did not "
                    + "hand over in time.",
            "",
            "For instance:  mandate move billing --name to-etcd --store etcd://a:2379 --from jdbc:postgresql://db/app"
        },
        mixinStandardHelpOptions = true)
public final class MoveCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Mixin
    private ElectionStoreOptions store;

    @Parameters(paramLabel = "ELECTION", description = "The name of the election, lock or workload after the move.")
    private String election;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            required = true,
            description = "The name of this move. A move of one name is made only once.")
    private String name;

    @Option(
            names = "--from",
            paramLabel = "ADDRESS",
            description = "The store that has the election now, with its own login.")
    private @Nullable String from;

    @Option(
            names = "--from-group",
            paramLabel = "N",
            description = "The Raft group in that store (default: derived from the election's name).")
    private @Nullable Integer fromGroup;

    @Option(names = "--former-name", paramLabel = "ELECTION", description = "The election's name now, if it changes.")
    private @Nullable String formerName;

    @Option(
            names = "--also",
            paramLabel = "NAME",
            description = "A further election, lock or workload of the same move; repeatable. All move, or none.")
    private List<String> also = new ArrayList<>();

    @Option(names = "--spread", description = "The jobs are spread after the move.")
    private boolean spread;

    @Option(
            names = "--above-token",
            paramLabel = "TOKEN",
            description = "Make all tokens larger than this one, if guards still refuse them after a move.")
    private long aboveToken;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "5m",
            description = "How long to wait for runs and for holders of locks (${DEFAULT-VALUE}).")
    private Duration wait;

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        String former = Objects.requireNonNullElse(formerName, election);
        try (OpenStore target = store.open(election)) {
            ElectionMove move = Election.on(target.store())
                    .name(election)
                    .move(name)
                    .formerName(former)
                    .also(also.toArray(String[]::new))
                    .spread(spread)
                    .aboveToken(aboveToken)
                    .timeout(wait);
            boolean made = !move.wasMade() && make(move, former, target.store());
            if (!move.wasMade()) {
                throw new StoreException(
                        "move '" + name + "' is made, but some of its locks may still be held in the former"
                                + " store, and cannot be acquired here yet: run this command again, with"
                                + " that store as --from");
            }
            output.print(
                    new Fields().with("election", election).with("move", name).with("made", made),
                    made
                            ? "moved " + election + (also.isEmpty() ? "" : " with " + String.join(", ", also))
                            : "move " + name + " of " + election + " was made before");
            return ExitCode.OK;
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }

    private boolean make(ElectionMove move, String former, LeaseStore target)
            throws InterruptedException, ExecutionException {
        if (from == null) {
            warnIfUnknown(target, former, "--store");
            return move.run();
        }
        try (LeaseStore source = open(from, former)) {
            warnIfUnknown(source, former, "--from");
            return move.from(source).run();
        }
    }

    /**
     * Warns if the source store has no trace of the election. This is not an error, because a lock leaves no trace, and
     * a store may have been emptied.
     */
    private void warnIfUnknown(LeaseStore source, String former, String option)
            throws InterruptedException, ExecutionException {
        if (StoredElections.candidates(source, former)
                        .toCompletableFuture()
                        .get()
                        .isEmpty()
                && StoredElections.history(source, former)
                        .toCompletableFuture()
                        .get()
                        .isEmpty()
                && Jobs.of(source, former).list().get().isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println("mandate: the store of " + option + " has no candidates, history or jobs of election "
                            + former + "; if that surprises you, check name and address, and use another --name");
        }
    }

    /**
     * Opens the source store. The login options of the target are not used, because the credentials would go to another
     * server.
     */
    private LeaseStore open(String address, String former) {
        if (!address.matches("(?is)(etcd|http)s?://.*|[^:/]+:\\d+(,.*)?")) {
            if (fromGroup != null) {
                throw new SettingException("--from-group: only a store of Mandate has groups; omit it");
            }
            return StoreAddress.open(address, store.timeout());
        }
        EtcdOptions options = EndpointOptions.parse("--from", List.of(address)).withRequestTimeout(store.timeout());
        return fromGroup == null
                ? EtcdStore.connectFor(former, options, ClientLoop::serve)
                : EtcdStore.connect(options.withGroup(fromGroup), ClientLoop::serve);
    }
}
