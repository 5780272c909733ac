package io.mandate.formats.stores;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.mandate.formats.stores.HttpStore.Answer;
import io.mandate.formats.stores.HttpStore.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Consul's transactions on keys. It refuses blocking queries, so that clients poll. */
final class ConsulProtocol implements HttpStore.Protocol {
    @Override
    public Answer answer(Request request, JsonObject documents) {
        if (!request.path().equals("/v1/txn")) {
            return Answer.json(501, Map.of());
        }
        List<Object> results = new ArrayList<>();
        for (JsonElement element : request.json().getAsJsonArray()) {
            JsonObject operation = element.getAsJsonObject().getAsJsonObject("KV");
            String key = operation.get("Key").getAsString();
            if (operation.remove("Verb").getAsString().equals("cas")) {
                long index = documents.has(key)
                        ? documents.getAsJsonObject(key).get("ModifyIndex").getAsLong()
                        : 0;
                if (operation.remove("Index").getAsLong() != index) {
                    return Answer.json(409, Map.of("Errors", List.of(Map.of("OpIndex", 0, "What", "index is stale"))));
                }
                operation.addProperty("ModifyIndex", index + 1);
                documents.add(key, operation);
            }
            if (documents.has(key)) {
                results.add(Map.of("KV", documents.get(key)));
            }
        }
        return Answer.json(200, Map.of("Results", results));
    }
}
