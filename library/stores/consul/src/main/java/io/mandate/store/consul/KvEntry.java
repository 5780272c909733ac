package io.mandate.store.consul;

import io.mandate.store.support.Json;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * A key and its value in the response to a Consul transaction.
 *
 * @param value the decoded value, which is empty in the response to a write
 * @param modifyIndex the Raft index of the key's last write, which serves as the record's version
 */
record KvEntry(String key, String value, String modifyIndex) {
    /**
     * The entries in the answer to a transaction that was carried out.
     *
     * @throws IllegalArgumentException if it is no such answer, or not all of it: a record that is missing in it would
     *     make a lease that is held seem free
     */
    static List<KvEntry> parse(String json) {
        Json answer = Json.parse(json);
        if (!answer.has("Results")) {
            throw new IllegalArgumentException("the answer has no results");
        }
        return answer.get("Results").elements().stream()
                .map(result -> of(result.get("KV")))
                .toList();
    }

    private static KvEntry of(Json entry) {
        byte[] value = Base64.getDecoder().decode(entry.text("Value"));
        return new KvEntry(entry.text("Key"), new String(value, StandardCharsets.UTF_8), entry.text("ModifyIndex"));
    }
}
