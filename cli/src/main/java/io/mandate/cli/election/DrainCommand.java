package io.mandate.cli.election;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.cli.output.Progress;
import io.mandate.cli.output.Terminal;
import io.mandate.election.partition.PartitionState;
import io.mandate.election.partition.WorkloadState;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate drain}. */
@Command(
        name = "drain",
        description = {
            "Make a member of a workload hand over all its partitions and accept none, also after a restart, "
                    + "until --undo.",
        },
        footer = {
            "",
            "Exit codes: 0 done; 1 there is no such workload or member; 2 wrong usage; 3 the store could not be "
                    + "reached.",
            "",
            "For instance:  mandate drain host-7 --of orders --wait"
        },
        mixinStandardHelpOptions = true)
public final class DrainCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Mixin
    private ElectionStoreOptions store;

    @Option(names = "--of", paramLabel = "NAME", required = true, description = "The workload's name.")
    private String name;

    @Option(names = "--undo", description = "Let the member accept partitions again.")
    private boolean undo;

    @Option(names = "--wait", description = "Return when the member owns no partition.")
    private boolean wait;

    @Parameters(paramLabel = "MEMBER", description = "The member's name.")
    private String member;

    private long owned = -1;
    private long ownedMax;

    @Override
    public Integer call() throws Exception {
        if (undo && wait) {
            throw new SettingException(
                    "--wait and --undo contradict each other: --wait ends when a member owns nothing");
        }
        try (OpenStore open = store.open(name)) {
            Workload workload = new Workload(open, name);
            WorkloadState state = workload.state(false);
            if (undo) {
                // Do not require the member to exist. It may have left, and --undo lets it accept partitions on its
                // return.
                Workload.done(workload.control().undrain(member));
            } else {
                Workload.requireMember(state, member);
                Workload.done(workload.control().drain(member));
            }
            if (wait) {
                ownedMax = ownedIn(state);
                try (Progress progress = new Progress(spec.commandLine().getErr())) {
                    workload.follow(() -> goOnWaiting(ownedIn(workload.state(false)), progress));
                }
            } else {
                output.print(fields(ownedIn(state)));
            }
            return ExitCode.OK;
        } catch (Workload.UnknownException unknown) {
            spec.commandLine().getErr().println("mandate: " + unknown.getMessage());
            return ExitCode.NO;
        }
    }

    private Fields fields(long partitions) {
        return new Fields()
                .with("workload", name)
                .with("member", member)
                .with("draining", !undo)
                .with("owned", partitions);
    }

    private long ownedIn(WorkloadState state) {
        return state.partitions().stream()
                .map(PartitionState::owner)
                .filter(owner -> owner.equals(Optional.of(member)))
                .count();
    }

    private boolean goOnWaiting(long now, Progress progress) {
        // Print each change, except for a person who sees the progress bar and needs only the last line.
        if (now != owned && (now == 0 || !output.isTable() || !Terminal.ERROR.isPresent())) {
            progress.clear();
            output.print(fields(now), member + " owns " + now + " partitions of " + name);
        }
        owned = now;
        ownedMax = Math.max(ownedMax, now);
        progress.count("draining", ownedMax - now, ownedMax, "partitions");
        return now > 0;
    }
}
