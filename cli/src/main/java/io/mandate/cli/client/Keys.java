package io.mandate.cli.client;

import com.google.protobuf.ByteString;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The keys of a command: one, or all with a prefix. */
public final class Keys {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key;

    @Option(names = "--prefix", description = "All keys that start with KEY; every key if KEY is empty.")
    boolean prefix;

    /** First key and range end, as in etcd's protocol. */
    public record WireRange(ByteString key, ByteString rangeEnd) {}

    public WireRange range() {
        return range(key, prefix);
    }

    public static WireRange range(String key, boolean prefix) {
        KeyRange keys = prefix ? KeyRange.prefix(Bytes.utf8(key)) : KeyRange.single(Bytes.utf8(key));
        return new WireRange(
                ByteString.copyFrom(keys.key().sharedArray()),
                ByteString.copyFrom(keys.end().sharedArray()));
    }
}
