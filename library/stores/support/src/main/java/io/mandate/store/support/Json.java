package io.mandate.store.support;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A value of JSON (RFC 8259), as simple as the answers of stores allow: a number, {@code true} and {@code false} are
 * their text, so no digit is lost, and what is missing is empty. Immutable.
 */
public final class Json {
    /** What is not there, and also JSON's {@code null}. Compare with it by identity. */
    public static final Json ABSENT = ofText("");

    /** Of an array, under the names 0, 1 and so on. */
    private final Map<String, Json> members;

    private final boolean array;
    private final String text;

    private Json(Map<String, Json> members, boolean array, String text) {
        this.members = members;
        this.array = array;
        this.text = text;
    }

    static Json ofObject(Map<String, Json> members) {
        return new Json(members, false, "");
    }

    static Json ofArray(Map<String, Json> members) {
        return new Json(members, true, "");
    }

    static Json ofText(String text) {
        return new Json(Map.of(), false, text);
    }

    /**
     * Reads a whole text. If an object has a name twice, the last value counts.
     *
     * @throws IllegalArgumentException if it is no JSON, or has more than 100 levels; the message says where, and
     *     quotes one character at most
     */
    public static Json parse(String text) {
        return JsonParser.parse(text);
    }

    /** Whether this object has a member of that name, even if it is {@code null}. */
    public boolean has(String name) {
        return members.containsKey(name);
    }

    /**
     * The value at a path; {@link #ABSENT} if there is none.
     *
     * @param path names of members; in an array, an index from 0 in decimal digits
     */
    public Json get(String... path) {
        Json found = this;
        for (String name : path) {
            found = found.members.getOrDefault(name, ABSENT);
        }
        return found;
    }

    /** The string, number or boolean at a {@linkplain #get path}; empty for anything else. */
    public String text(String... path) {
        return get(path).text;
    }

    /** The values in this array, in their order; empty for anything else. */
    public List<Json> elements() {
        return IntStream.range(0, array ? members.size() : 0)
                .mapToObj(index -> get(String.valueOf(index)))
                .toList();
    }

    /**
     * Writes an object, with its members in the order of their names.
     *
     * @param members each a {@link CharSequence}, or a map of the same kind
     * @throws IllegalArgumentException if a member is anything else
     */
    public static String write(Map<String, ?> members) {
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
            } else if (member.getValue() instanceof CharSequence string) {
                quote(string.toString(), json);
            } else {
                throw new IllegalArgumentException(
                        "the member '" + member.getKey() + "' is neither text nor a map: give it as one of them");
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
