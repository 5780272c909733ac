package io.mandate.cli.kv;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.client.Keys;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mandate get}. */
@Command(name = "get", description = "Read keys.", mixinStandardHelpOptions = true)
public final class GetCommand implements Callable<Integer> {

    @Mixin
    private StoreOptions store;

    @Mixin
    private Keys keys;

    @Option(names = "--rev", paramLabel = "REVISION", description = "Read the store as it was at this revision.")
    private long revision;

    @Option(names = "--limit", paramLabel = "N", description = "Print at most this many keys.")
    private long limit;

    @Option(names = "--serializable", description = "Read the local copy of the node, which may lag behind.")
    private boolean serializable;

    @Option(names = "--value-only", description = "Print only the values, one per line.")
    private boolean valueOnly;

    @Option(names = "--count", description = "Print only the number of keys.")
    private boolean count;

    @Override
    public Integer call() {

        try (StoreClient client = store.connect()) {
            RangeResponse answer = serializable
                    ? client.readLocally(KVGrpc.getRangeMethod(), request())
                    : client.read(KVGrpc.getRangeMethod(), request());
            print(store.output, answer);
            return answer.getCount() > 0 || count ? ExitCode.OK : ExitCode.NO;
        }
    }

    private RangeRequest request() {
        Keys.WireRange range = keys.range();
        return RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .setRevision(Bounds.atLeast("--rev", revision, 0))
                .setLimit(Bounds.atLeast("--limit", limit, 0))
                .setSerializable(serializable)
                .setCountOnly(count)
                .build();
    }

    private void print(Output output, RangeResponse answer) {
        List<KeyValue> found = answer.getKvsList();
        if (count) {
            output.print(new Fields().with("count", answer.getCount()), Long.toString(answer.getCount()));
        } else if (valueOnly && !output.isJson()) {
            output.write(found.stream().map(KeyRows::value).toList());
        } else if (!output.isTable()) {
            found.forEach(kv -> output.print(KeyRows.fields(kv)));
        } else if (!found.isEmpty()) {
            output.write(KeyRows.table(found));
            if (answer.getMore()) {
                output.write(
                        List.of("(" + found.size() + " of " + answer.getCount() + "; more with a larger --limit)"));
            }
        }
    }
}
