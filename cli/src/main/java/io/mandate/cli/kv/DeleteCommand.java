package io.mandate.cli.kv;

import io.mandate.cli.client.Keys;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Fields;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.DeleteRangeResponse;
import io.mandate.etcdapi.KVGrpc;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code mandate del}. */
@Command(name = "del", description = "Delete keys.", mixinStandardHelpOptions = true)
public final class DeleteCommand implements Callable<Integer> {

    @Mixin
    private StoreOptions store;

    @Mixin
    private Keys keys;

    @Override
    public Integer call() {

        try (StoreClient client = store.connect()) {
            Keys.WireRange range = keys.range();
            DeleteRangeResponse answer = client.write(
                    KVGrpc.getDeleteRangeMethod(),
                    DeleteRangeRequest.newBuilder()
                            .setKey(range.key())
                            .setRangeEnd(range.rangeEnd())
                            .build());
            long revision = answer.getHeader().getRevision();
            store.output.print(
                    new Fields().with("deleted", answer.getDeleted()).withExact("revision", revision),
                    "deleted " + answer.getDeleted() + ", revision " + revision);
            return answer.getDeleted() > 0 ? ExitCode.OK : ExitCode.NO;
        }
    }
}
