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
 * What the audit log says of a request: its structure, and only those fields that are listed here. So never a value or
 * a password.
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
            "alarm",
            "revision");

    /** Enough for the largest transaction of the default limit. */
    private static final int VALUES_MAX = 2_048;

    private static final int TEXT_BYTES_MAX = 256;

    private int values;

    private AuditSubject() {}

    static JsonObject of(Message request) {
        AuditSubject subject = new AuditSubject();
        JsonObject object = subject.object(request);
        if (subject.values > VALUES_MAX) {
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
        });
        return object;
    }

    private JsonElement element(FieldDescriptor field, Object value) {
        values++;
        if (value instanceof List<?> list) {
            JsonArray array = new JsonArray();
            list.stream()
                    .takeWhile(each -> values <= VALUES_MAX)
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
