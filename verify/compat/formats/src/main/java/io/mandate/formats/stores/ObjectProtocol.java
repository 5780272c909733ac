package io.mandate.formats.stores;

import com.google.gson.JsonObject;
import io.mandate.formats.stores.HttpStore.Answer;
import io.mandate.formats.stores.HttpStore.Request;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Objects with ETags and metadata, as S3 and Azure Blob Storage keep them. */
public final class ObjectProtocol implements HttpStore.Protocol {
    @Override
    public Answer answer(Request request, JsonObject documents) {
        JsonObject object = documents.getAsJsonObject(request.path());
        if (request.method().equals("GET")) {
            return object == null ? refusal(404, "NoSuchKey", "BlobNotFound") : found(object);
        }
        long version = object == null ? 0 : object.get("version").getAsLong();
        String match = request.headers().getFirst("If-Match");
        if (match == null ? object != null : !match.equals(etag(version))) {
            return refusal(412, "PreconditionFailed", "ConditionNotMet");
        }
        JsonObject metadata = new JsonObject();
        new TreeMap<>(request.headers()).forEach((name, values) -> {
            String header = name.toLowerCase(Locale.ROOT);
            if (header.matches("x-amz-meta-.*|content-type|content-encoding")) {
                metadata.addProperty(header, values.get(0));
            }
        });
        JsonObject written = new JsonObject();
        written.addProperty("version", version + 1);
        written.add("metadata", metadata);
        written.addProperty("body", request.body());
        documents.add(request.path(), written);
        return new Answer(
                request.headers().containsKey("x-ms-version") ? 201 : 200, Map.of("ETag", etag(version + 1)), "");
    }

    private static Answer found(JsonObject object) {
        Map<String, String> headers =
                new TreeMap<>(Map.of("ETag", etag(object.get("version").getAsLong())));
        object.getAsJsonObject("metadata").asMap().forEach((name, value) -> headers.put(name, value.getAsString()));
        return new Answer(200, headers, object.get("body").getAsString());
    }

    private static String etag(long version) {
        return "\"" + version + "\"";
    }

    private static Answer refusal(int status, String codeOfS3, String codeOfAzure) {
        return new Answer(
                status, Map.of("x-ms-error-code", codeOfAzure), "<Error><Code>" + codeOfS3 + "</Code></Error>");
    }
}
