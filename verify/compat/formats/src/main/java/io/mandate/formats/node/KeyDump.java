package io.mandate.formats.node;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.mandate.etcdapi.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The keys of a group as a file that a person can read. It keeps their leases and their creation revisions. */
public final class KeyDump {
    private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

    /** Of the leases that are loaded. */
    public static final long TTL_SECONDS = 3_600;

    /** One line of the file. */
    public record Key(long creation, long lease, String key, String value) {}

    private KeyDump() {}

    public static void save(EtcdClient client, Path file) throws IOException {
        Files.write(file, of(client).stream().map(JSON::toJson).toList());
    }

    public static List<Key> of(EtcdClient client) {
        return client.all().getKvsList().stream()
                .map(kv -> new Key(
                        kv.getCreateRevision(),
                        kv.getLease(),
                        kv.getKey().toStringUtf8(),
                        kv.getValue().toStringUtf8()))
                .sorted(Comparator.comparingLong(Key::creation))
                .toList();
    }

    public static List<Key> read(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> JSON.fromJson(line, Key.class))
                .toList();
    }

    public static LongStream leases(List<Key> keys) {
        return keys.stream().mapToLong(Key::lease).filter(lease -> lease != 0).distinct();
    }

    /** Fills an empty group. Each key is created at its revision, because that may be a fencing token. */
    public static void load(List<Key> keys, EtcdClient client) {
        leases(keys).forEach(lease -> client.grant(lease, TTL_SECONDS));
        long revision = 1;
        for (List<Key> together : keys.stream()
                .collect(Collectors.groupingBy(Key::creation, TreeMap::new, Collectors.toList()))
                .values()) {
            while (revision < together.get(0).creation() - 1) {
                revision = client.put("filler", "", 0);
            }
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            together.forEach(key ->
                    puts.addSuccessBuilder().setRequestPut(EtcdClient.putOf(key.key(), key.value(), key.lease())));
            revision = client.kv().txn(puts.build()).getHeader().getRevision();
        }
        client.delete("filler");
    }
}
