package io.mandate.console.view;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Builds the JSON form of a {@code console.proto} message, in protobuf's JSON mapping as a node's HTTP gateway uses it:
 * a long becomes a string, and zeros and empty strings are omitted. The generated protobuf classes are not used,
 * because they would impose their protobuf version on the application. Not thread-safe.
 *
 * @apiNote For integrations.
 */
public final class Fields {
    private final Map<String, String> values = new LinkedHashMap<>();
    private final Map<String, StringJoiner> lists = new LinkedHashMap<>();

    public Fields with(String name, String value) {
        return put(name, quoted(value), !value.isEmpty());
    }

    public Fields with(String name, long value) {
        return put(name, quoted(Long.toString(value)), value != 0);
    }

    public Fields with(String name, int value) {
        return put(name, Integer.toString(value), value != 0);
    }

    public Fields with(String name, boolean value) {
        return put(name, "true", value);
    }

    public Fields with(String name, Fields value) {
        return put(name, value.json(), true);
    }

    /** Sets an optional field, whose zero is not left out. */
    public Fields withPresent(String name, long value) {
        return with(name, Long.toString(value));
    }

    private Fields put(String name, String json, boolean isSent) {
        if (isSent) {
            values.put(name, json);
        } else {
            values.remove(name);
        }
        return this;
    }

    public void add(String list, Fields item) {
        list(list).add(item.json());
    }

    public void add(String list, String item) {
        list(list).add(quoted(item));
    }

    public void add(String list, int item) {
        list(list).add(Integer.toString(item));
    }

    private StringJoiner list(String name) {
        return lists.computeIfAbsent(name, first -> new StringJoiner(",", "[", "]"));
    }

    public String json() {
        StringJoiner json = new StringJoiner(",", "{", "}");
        values.forEach((name, value) -> json.add(quoted(name) + ":" + value));
        lists.forEach((name, items) -> json.add(quoted(name) + ":" + items));
        return json.toString();
    }

    /**
     * Returns the text as a JSON string. Angle brackets are escaped too, so that no response can be mistaken for HTML.
     */
    private static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char letter = text.charAt(i);
            if (letter < ' ' || "\"\\<>".indexOf(letter) >= 0) {
                json.append("\\u").append(HexFormat.of().toHexDigits(letter));
            } else {
                json.append(letter);
            }
        }
        return json.append('"').toString();
    }
}
