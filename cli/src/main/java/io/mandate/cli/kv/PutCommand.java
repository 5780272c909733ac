package io.mandate.cli.kv;

import com.google.protobuf.ByteString;
import io.mandate.cli.client.HexId;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Fields;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.PutResponse;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mandate put}. */
@Command(name = "put", description = "Write a key.", mixinStandardHelpOptions = true)
public final class PutCommand implements Callable<Integer> {

    @Mixin
    private StoreOptions store;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(index = "1", paramLabel = "VALUE", description = "Its value.")
    private String value;

    @Option(
            names = "--lease",
            paramLabel = "ID",
            converter = HexId.Lease.class,
            defaultValue = "0",
            description = "The lease to attach the key to, in hexadecimal; the key is deleted when it ends.")
    private long leaseId;

    @Override
    public Integer call() {

        try (StoreClient client = store.connect()) {
            PutResponse answer = client.write(
                    KVGrpc.getPutMethod(),
                    PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8(value))
                            .setLease(leaseId)
                            .build());
            long revision = answer.getHeader().getRevision();
            store.output.print(new Fields().withExact("revision", revision), "revision " + revision);
            return ExitCode.OK;
        }
    }
}
