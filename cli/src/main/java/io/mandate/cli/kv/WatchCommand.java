package io.mandate.cli.kv;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.client.Keys;
import io.mandate.cli.client.ResumingWatch;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Fields;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.KeyValue;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mandate watch}. */
@Command(
        name = "watch",
        description = {
            "Print every change of the keys until interrupted.",
            "",
            "If the member that serves the watch stops or loses its leader, the watch reports that on standard error "
                    + "and resumes where it was, at another member if several endpoints are given."
        },
        footer = {
            "",
            "Exit codes:",
            "  0  after --events",
            "  2  wrong usage",
            "  3  no member could be reached at the start, or the next revision has been",
            "     compacted: the message names the first one that is left"
        },
        mixinStandardHelpOptions = true)
public final class WatchCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreOptions store;

    @Mixin
    private Keys keys;

    @Option(names = "--rev", paramLabel = "REVISION", description = "Begin with the changes of this revision.")
    private long revision;

    @Option(names = "--events", paramLabel = "N", description = "End after this many events (default: never).")
    private long eventsMax = Long.MAX_VALUE;

    private long printed;

    @Override
    public Integer call() {
        Bounds.atLeast("--rev", revision, 0);
        Bounds.atLeast("--events", eventsMax, 1);
        PrintWriter err = spec.commandLine().getErr();
        try (StoreClient client = store.connect()) {
            new ResumingWatch(client, keys.range(), revision, notice -> err.println("mandate: " + notice))
                    .run(this::print);
            return ExitCode.OK;
        }
    }

    /** Prints an event and returns whether to continue. */
    private boolean print(Event event) {

        boolean put = event.getType() == Event.EventType.PUT;
        KeyValue kv = event.getKv();
        store.output.print(
                new Fields().with("type", event.getType().name()).with("kv", KeyRows.fields(kv)),
                String.format(
                        "%-8d %-6s %s%s",
                        kv.getModRevision(),
                        put ? "put" : "delete",
                        Fields.printable(kv.getKey()),
                        put ? " = " + Fields.printable(kv.getValue()) : ""));
        printed++;
        return printed < eventsMax && !store.output.isClosed();
    }
}
