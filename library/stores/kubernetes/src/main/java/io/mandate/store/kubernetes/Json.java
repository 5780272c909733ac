package io.mandate.store.kubernetes;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A value of JSON, as simple as this store needs it: an array is an object with the names 0, 1 and so on, and a number
 * or a literal is its text.
 */
final class Json {
    /** Also null. */
    static final Json ABSENT = new Json(Map.of(), "");

    private final Map<String, Json> members;
    private final String text;

    private Json(Map<String, Json> members, String text) {
        this.members = members;
        this.text = text;
    }

    static Json of(Map<String, Json> members) {
        return new Json(members, "");
    }

    static Json of(String text) {
        return new Json(Map.of(), text);
    }

    /** The value at a path of names; {@link #ABSENT} if there is none. */
    Json get(String... path) {
        Json found = this;
        for (String name : path) {
            found = found.members.getOrDefault(name, ABSENT);
        }
        return found;
    }

    /** The text at a path of names; empty if there is none. */
    String text(String... path) {
        return get(path).text;
    }

    /** The values in an array. */
    List<Json> elements() {
        return IntStream.range(0, members.size())
                .mapToObj(index -> get(String.valueOf(index)))
                .toList();
    }

    /**
     * Writes an object, with its members in the order of their names.
     *
     * @param members strings, and maps of the same kind
     */
    static String write(Map<String, ?> members) {
        StringBuilder json = new StringBuilder();
        write(members, json);
        return json.toString();
    }

    private static void write(Map<?, ?> members, StringBuilder json) {
        json.append('{');
        String separator = "";
        for (Map.Entry<?, ?> member : new TreeMap<>(members).entrySet()) {
            json.append(separator);
            separator = ",";
            quote(member.getKey().toString(), json);
            json.append(':');
            if (member.getValue() instanceof Map<?, ?> object) {
                write(object, json);
            } else {
                quote(member.getValue().toString(), json);
            }
        }
        json.append('}');
    }

    private static void quote(String text, StringBuilder json) {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next < ' ') {
                json.append(String.format("\\u%04x", (int) next));
            } else {
                json.append(next == '"' || next == '\\' ? "\\" : "").append(next);
            }
        }
        json.append('"');
    }
}
