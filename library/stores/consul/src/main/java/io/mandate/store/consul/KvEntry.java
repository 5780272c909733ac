package io.mandate.store.consul;

import io.mandate.store.support.Json;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * A key with its value, as Consul answers it.
 *
 * @param value empty in the answer to a write
 * @param modifyIndex of the last write in the log of the servers: no other write of any key has the same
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
