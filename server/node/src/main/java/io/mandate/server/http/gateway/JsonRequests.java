package io.mandate.server.http.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.server.http.call.RequestParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the requests that follow each other in one body. Unknown fields are skipped, as in etcd. A refusal names the
 * field and its position, but never its value, which may be a password.
 *
 * <p>Protobuf's own parser would take a number for base64, keep only the last of two equal names, and name no field.
 */
final class JsonRequests {
    private static final int DEPTH_MAX = RequestParser.DEPTH_MAX;

    private static final int PATH_CHARS_MAX = 100;

    /** Gson tells its position only in this text. */
    private static final Pattern POSITION = Pattern.compile("line (\\d+) column (\\d+)");

    /** Gson throws the same exception for its limit of nesting as for bad syntax, but with this text. */
    private static final String TOO_DEEP = "Nesting limit";

    private static final int BEGINNING_BYTES = 16;

    private final JsonReader json;
    private final Message prototype;

    /**
     * Creates a reader for a body. Gson skips a byte order mark.
     *
     * @throws StatusRuntimeException if the body is not UTF-8
     */
    JsonRequests(ByteBuf body, Message prototype) {
        if (body.bytesBefore((byte) 0) >= 0 || !ByteBufUtil.isText(body, UTF_8)) {
            throw invalid("the body is not UTF-8 text, but perhaps UTF-16 or Latin-1: send it in UTF-8");
        }
        int beginningBytes = Math.min(body.readableBytes(), BEGINNING_BYTES);
        if (body.toString(body.readerIndex(), beginningBytes, UTF_8)
                .stripLeading()
                .startsWith("```")) {
            throw invalid("the body begins with a code fence of Markdown: send only the JSON");
        }
        this.prototype = prototype;
        this.json = new JsonReader(new InputStreamReader(new ByteBufInputStream(body.duplicate()), UTF_8));
        json.setStrictness(Strictness.LENIENT);
        json.setNestingLimit(2 * DEPTH_MAX);
    }

    /** The next request, or null at the end of the body. Throws the refusal. */
    @Nullable
    Message next() {
        try {
            return isAtEnd() ? null : message(prototype.newBuilderForType(), 0);
        } catch (EOFException early) {
            throw invalid("the body is not JSON: it ends too early" + position());
        } catch (IOException malformed) {
            boolean isTooDeep = String.valueOf(malformed.getMessage()).startsWith(TOO_DEEP);
            String fault =
                    isTooDeep ? "nests more than " + json.getNestingLimit() + " objects and lists" : "is not JSON";
            throw invalid("the body " + fault + position());
        }
    }

    private boolean isAtEnd() throws IOException {
        try {
            return json.peek() == JsonToken.END_DOCUMENT;
        } catch (EOFException empty) {
            return true;
        }
    }

    private Message message(Message.Builder message, int depth) throws IOException {
        if (json.peek() != JsonToken.BEGIN_OBJECT) {
            throw wrongKind("an object");
        }
        if (depth > DEPTH_MAX) {
            throw wrong(json.getPath(), "is nested in more than " + DEPTH_MAX + " objects");
        }
        Set<FieldDescriptor> seen = new HashSet<>();
        json.beginObject();
        while (json.hasNext()) {
            FieldDescriptor field = field(message.getDescriptorForType(), json.nextName());
            if (field == null || json.peek() == JsonToken.NULL) {
                json.skipValue();
            } else if (seen.add(field)) {
                set(message, field, depth);
            } else {
                throw wrong(json.getPath(), "is given twice");
            }
        }
        json.endObject();
        return message.build();
    }

    private static @Nullable FieldDescriptor field(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private void set(Message.Builder message, FieldDescriptor field, int depth) throws IOException {
        OneofDescriptor choice = field.getContainingOneof();
        if (choice != null && message.hasOneof(choice)) {
            String other = message.getOneofFieldDescriptor(choice).getName();
            throw wrong(json.getPath(), "cannot be given together with " + other);
        }
        if (!field.isRepeated()) {
            message.setField(field, value(message, field, depth));
            return;
        }
        if (json.peek() != JsonToken.BEGIN_ARRAY) {
            throw wrongKind("a list");
        }
        json.beginArray();
        while (json.hasNext()) {
            message.addRepeatedField(field, value(message, field, depth));
        }
        json.endArray();
    }

    private Object value(Message.Builder message, FieldDescriptor field, int depth) throws IOException {
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            return message(message.newBuilderForField(field), depth + 1);
        }
        JsonToken kind = json.peek();
        if (!JsonScalars.mayBe(field, kind)) {
            throw wrongKind(JsonScalars.expected(field));
        }
        String text = kind == JsonToken.BOOLEAN ? String.valueOf(json.nextBoolean()) : json.nextString();
        return JsonScalars.parse(field, text)
                .orElseThrow(() -> wrong(json.getPreviousPath(), "must be " + JsonScalars.expected(field)));
    }

    private StatusRuntimeException wrongKind(String expected) throws IOException {
        String found = switch (json.peek()) {
            case BEGIN_OBJECT -> "an object";
            case BEGIN_ARRAY -> "a list";
            case STRING -> "a string";
            case NUMBER -> "a number";
            case BOOLEAN -> "a boolean";
            case NULL, NAME, END_OBJECT, END_ARRAY, END_DOCUMENT -> "null";
        };
        return wrong(json.getPath(), "is " + found + ", but must be " + expected);
    }

    /** @param path as Gson has it: {@code $} for the whole request, {@code $.success[0].request_put} for a field */
    private StatusRuntimeException wrong(String path, String fault) {
        String name = path.equals("$") ? "it" : path.substring("$.".length());
        if (name.length() > PATH_CHARS_MAX) {
            name = "..." + name.substring(name.length() - PATH_CHARS_MAX);
        }
        return invalid("the body is no " + prototype.getDescriptorForType().getName() + ": " + name + " " + fault
                + position());
    }

    private String position() {
        Matcher position = POSITION.matcher(json.toString());
        return position.find() ? " (near line " + position.group(1) + ", column " + position.group(2) + ")" : "";
    }

    private static StatusRuntimeException invalid(String text) {
        return Status.INVALID_ARGUMENT.withDescription("mandate: " + text).asRuntimeException();
    }
}
