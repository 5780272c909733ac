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
     * Parses the entries in the response to a successful transaction.
     *
     * @throws IllegalArgumentException if the text is not such a response, or is truncated. A partial result is not
     *     acceptable, because a missing record would make a held lease seem free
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
