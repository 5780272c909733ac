package io.mandate.cli.election;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Output;
import io.mandate.cli.output.Terminal;
import io.mandate.election.partition.PartitionAdmin;
import io.mandate.election.partition.WorkloadState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate partitions}. */
@Command(
        name = "partitions",
        description = {
            "Show the members of a partitioned workload and what each owns, or change where partitions go.",
            "",
            "Members follow a change when they see it; partitions that move are drained first."
        },
        footer = {
            "",
            "Exit codes: 0 done; 1 there is no such workload, partition or member; 2 wrong usage; 3 the store "
                    + "could not be reached.",
            "",
            "For instance:  mandate partitions orders --all",
            "               mandate partitions orders --pin 17=host-7"
        },
        mixinStandardHelpOptions = true)
public final class PartitionsCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Mixin
    private ElectionStoreOptions store;

    @Option(names = "--all", description = "Also show each partition with its owner, token and start of the term.")
    private boolean all;

    @Option(names = "--watch", description = "Continue, and print the workload again whenever it changes.")
    private boolean watch;

    @Option(
            names = "--pin",
            paramLabel = "PARTITION=MEMBER",
            description = "Assign a partition to a member whenever that member is there. Repeatable.")
    private Map<Integer, String> pins = new LinkedHashMap<>();

    @Option(names = "--unpin", paramLabel = "PARTITION", description = "Undo --pin. Repeatable.")
    private List<Integer> unpins = List.of();

    @Option(
            names = "--pause",
            description = "Stop rebalancing: owned partitions stay where they are; those without owner get one.")
    private boolean pause;

    @Option(names = "--resume", description = "Undo --pause.")
    private boolean resume;

    @Parameters(paramLabel = "NAME", description = "The workload's name.")
    private String name;

    private List<String> shown = List.of();

    @Override
    public Integer call() throws Exception {
        if (pause && resume) {
            throw new SettingException("--pause and --resume contradict each other: use one of them");
        }
        try (OpenStore open = store.open(name)) {
            return changeAndShow(open);
        }
    }

    private int changeAndShow(OpenStore open) throws Exception {
        try {
            Workload workload = new Workload(open, name);
            change(workload);
            if (watch) {
                workload.follow(() -> show(workload));
            }
            show(workload);
            return ExitCode.OK;
        } catch (Workload.UnknownException unknown) {
            spec.commandLine().getErr().println("mandate: " + unknown.getMessage() + store.afterAbsence(open, name));
            return ExitCode.NO;
        }
    }

    /** Applies the requested pins, unpins, pause or resume. All arguments are checked before anything is changed. */
    private void change(Workload workload) throws Exception {
        PartitionAdmin control = workload.control();
        if (!pins.isEmpty() || !unpins.isEmpty()) {
            WorkloadState state = workload.state(false);
            for (Map.Entry<Integer, String> pin : pins.entrySet()) {
                requirePartition(state, pin.getKey());
                Workload.requireMember(state, pin.getValue());
            }
            for (int partition : unpins) {
                requirePartition(state, partition);
            }
        } else if (pause || resume) {
            workload.state(false);
        }
        for (Map.Entry<Integer, String> pin : pins.entrySet()) {
            Workload.done(control.pin(pin.getKey(), pin.getValue()));
        }
        for (int partition : unpins) {
            Workload.done(control.unpin(partition));
        }
        if (pause) {
            Workload.done(control.pause());
        } else if (resume) {
            Workload.done(control.resume());
        }
    }

    private static void requirePartition(WorkloadState state, int partition) throws Workload.UnknownException {
        if (partition < 0 || partition >= state.partitions().size()) {
            throw new Workload.UnknownException("workload " + state.workload() + " has no partition " + partition
                    + ": they are 0 to " + (state.partitions().size() - 1));
        }
    }

    /**
     * Prints the workload if it has changed since the last call; a terminal shows only the latest state. Returns false
     * if nobody reads the output any more.
     */
    private boolean show(Workload workload) throws Exception {
        WorkloadState state = workload.state(all);
        List<String> lines = output.lines(WorkloadFields.of(state, all), () -> WorkloadTable.lines(state, all));
        if (!lines.equals(shown)) {
            if (watch && output.isTable() && Terminal.OUTPUT.isPresent()) {
                spec.commandLine().getOut().print(Terminal.CLEAR_SCREEN);
            }
            output.write(lines);
            shown = lines;
        }
        return !output.isClosed();
    }
}
