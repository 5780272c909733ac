package io.mandate.formats.stores;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.mandate.formats.stores.HttpStore.Answer;
import io.mandate.formats.stores.HttpStore.Request;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One table of DynamoDB, whose key is the string {@code name}. */
final class DynamoDbProtocol implements HttpStore.Protocol {
    static final String TABLE = "elections";

    private static final Map<String, Object> DESCRIPTION = Map.of(
            "TableStatus", "ACTIVE",
            "KeySchema", List.of(Map.of("AttributeName", "name", "KeyType", "HASH")),
            "AttributeDefinitions", List.of(Map.of("AttributeName", "name", "AttributeType", "S")));

    @Override
    public Answer answer(Request request, JsonObject documents) {
        JsonObject body = request.json().getAsJsonObject();
        if (body.has("Item")) {
            return put(body, documents);
        }
        if (!body.has("RequestItems")) {
            return Answer.json(200, Map.of("Table", DESCRIPTION));
        }
        List<JsonElement> items =
                body.getAsJsonObject("RequestItems").getAsJsonObject(TABLE).getAsJsonArray("Keys").asList().stream()
                        .map(key -> documents.get(name(key)))
                        .filter(Objects::nonNull)
                        .toList();
        return Answer.json(200, Map.of("Responses", Map.of(TABLE, items)));
    }

    private static Answer put(JsonObject request, JsonObject documents) {
        JsonObject present = documents.getAsJsonObject(name(request.get("Item")));
        JsonObject expected = request.getAsJsonObject("ExpressionAttributeValues");
        boolean holds = expected == null
                ? present == null
                : present != null
                        && only(expected)
                                .equals(present.get(only(request.getAsJsonObject("ExpressionAttributeNames"))
                                        .getAsString()));
        if (!holds) {
            return Answer.json(400, Map.of("__type", "ConditionalCheckFailedException"));
        }
        documents.add(name(request.get("Item")), request.get("Item"));
        return Answer.json(200, Map.of());
    }

    private static JsonElement only(JsonObject object) {
        return object.asMap().values().iterator().next();
    }

    private static String name(JsonElement item) {
        return item.getAsJsonObject().getAsJsonObject("name").get("S").getAsString();
    }
}
