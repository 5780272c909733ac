package io.mandate.server.etcd.auth;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.mandate.keyspace.api.Bytes;
import java.util.List;
import java.util.Set;

/**
 * Describes a request for the audit log. Only the fields on this class's allow-list are included, so values and
 * passwords never reach the log.
 */
final class AuditSubject {
    private static final Set<String> FIELDS = Set.of(
            "key",
            "range_end",
            "name",
            "user",
            "role",
            "permType",
            "ID",
            "lease",
            "targetID",
            "memberID",
            "peerURLs",
            "action",
            "election",
            "alarm",
            "revision");

    /** The most values that are logged for a request that had no effect, because anybody can send such requests. */
    private static final int BRIEF_VALUES_MAX = 8;

    private static final int TEXT_BYTES_MAX = 256;

    private final int valuesMax;
    private int values;

    private AuditSubject(int valuesMax) {
        this.valuesMax = valuesMax;
    }

    /** @param whole whether all keys are named, or only the first ones */
    static JsonObject of(Message request, boolean whole) {
        AuditSubject subject = new AuditSubject(whole ? Integer.MAX_VALUE : BRIEF_VALUES_MAX);
        JsonObject object = subject.object(request);
        if (subject.values > subject.valuesMax) {
            object.addProperty("truncated", true);
        }
        return object;
    }

    private JsonObject object(Message message) {
        JsonObject object = new JsonObject();
        message.getAllFields().forEach((field, value) -> {
            if (field.getType() == FieldDescriptor.Type.MESSAGE || FIELDS.contains(field.getName())) {
                object.add(field.getName(), element(field, value));
            }
            if (field.getName().equals("revision")) {
                // JavaScript and jq 1.6 round numbers above 2^53.
                object.addProperty("revisionString", value.toString());
            }
        });
        return object;
    }

    private JsonElement element(FieldDescriptor field, Object value) {
        values++;
        if (value instanceof List<?> list) {
            JsonArray array = new JsonArray();
            list.stream()
                    .takeWhile(each -> values <= valuesMax)
                    .forEachOrdered(each -> array.add(element(field, each)));
            return array;
        }
        if (value instanceof Message message) {
            return object(message);
        }
        if (value instanceof Long number) {
            return field.getName().equals("revision")
                    ? new JsonPrimitive(number)
                    : new JsonPrimitive(Long.toHexString(number));
        }
        ByteString bytes = value instanceof ByteString given ? given : ByteString.copyFromUtf8(value.toString());
        Bytes shown = Bytes.owning(
                bytes.substring(0, Math.min(bytes.size(), TEXT_BYTES_MAX)).toByteArray());
        return new JsonPrimitive(shown + (bytes.size() > TEXT_BYTES_MAX ? "..." : ""));
    }
}
