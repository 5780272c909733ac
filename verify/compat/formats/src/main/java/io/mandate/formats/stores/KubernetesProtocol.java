package io.mandate.formats.stores;

import com.google.gson.JsonObject;
import io.mandate.formats.stores.HttpStore.Answer;
import io.mandate.formats.stores.HttpStore.Request;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.UUID;

/** The Lease objects of an API server. It refuses watches, so that clients poll. */
final class KubernetesProtocol implements HttpStore.Protocol {
    private static final String VERSION = "resourceVersion";
    private static final String CREATED = "creationTimestamp";

    @Override
    public Answer answer(Request request, JsonObject documents) {
        if (request.method().equals("GET")) {
            return documents.has(request.path())
                    ? Answer.json(200, documents.get(request.path()))
                    : refusal(404, "NotFound");
        }
        JsonObject lease = request.json().getAsJsonObject();
        JsonObject metadata = lease.getAsJsonObject("metadata");
        if (request.method().equals("POST")) {
            String path = request.path() + "/" + metadata.get("name").getAsString();
            if (documents.has(path)) {
                return refusal(409, "AlreadyExists");
            }
            metadata.addProperty("uid", UUID.randomUUID().toString());
            metadata.addProperty(VERSION, "1");
            metadata.addProperty(
                    CREATED, Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
            documents.add(path, lease);
            return Answer.json(201, lease);
        }
        JsonObject present = documents.getAsJsonObject(request.path()).getAsJsonObject("metadata");
        if (!present.get(VERSION).equals(metadata.get(VERSION))
                || !present.get("uid").equals(metadata.get("uid"))) {
            return refusal(409, "Conflict");
        }
        metadata.addProperty(VERSION, Long.toString(present.get(VERSION).getAsLong() + 1));
        metadata.add(CREATED, present.get(CREATED));
        documents.add(request.path(), lease);
        return Answer.json(200, lease);
    }

    private static Answer refusal(int status, String reason) {
        return Answer.json(status, Map.of("kind", "Status", "reason", reason, "details", Map.of("kind", "leases")));
    }
}
