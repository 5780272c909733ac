package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.mandate.election.store.Entry;
import io.mandate.election.store.RequestLimits;
import io.mandate.etcdapi.KeyValue;
import java.util.Arrays;

/** Converts between the library's keys and entries and etcd's keys and entries. */
final class KeyValues {
    private KeyValues() {}

    static ByteString key(String key) {
        RequestLimits.requireKey(key);
        return ByteString.copyFromUtf8(key);
    }

    /** Returns the end of a prefix's range: the first key that sorts after all keys with this prefix. */
    static ByteString endOf(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        for (int last = end.length - 1; last >= 0; last--) {
            if (end[last] != (byte) 0xff) {
                end[last]++;
                return ByteString.copyFrom(Arrays.copyOf(end, last + 1));
            }
        }
        // No key sorts after this prefix. In etcd, a single zero byte means that the range has no upper bound.
        return ByteString.copyFrom(new byte[1]);
    }

    static Entry entry(KeyValue kv) {
        return new Entry(
                kv.getKey().toStringUtf8(),
                kv.getValue().toStringUtf8(),
                kv.getModRevision(),
                kv.getCreateRevision(),
                kv.getLease());
    }
}
