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
    public static final Json ABSENT = new Json(Map.of(), Kind.NULL, "");

    private enum Kind {
        OBJECT,
        ARRAY,
        STRING,
        NUMBER_OR_BOOLEAN,
        NULL
    }

    /** Of an array, under the names 0, 1 and so on. */
    private final Map<String, Json> members;

    private final Kind kind;
    private final String text;

    private Json(Map<String, Json> members, Kind kind, String text) {
        this.members = members;
        this.kind = kind;
        this.text = text;
    }

    static Json ofObject(Map<String, Json> members) {
        return new Json(members, Kind.OBJECT, "");
    }

    static Json ofArray(Map<String, Json> members) {
        return new Json(members, Kind.ARRAY, "");
    }

    static Json ofText(String text) {
        return new Json(Map.of(), Kind.STRING, text);
    }

    static Json ofNumberOrBoolean(String text) {
        return new Json(Map.of(), Kind.NUMBER_OR_BOOLEAN, text);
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
        return IntStream.range(0, kind == Kind.ARRAY ? members.size() : 0)
                .mapToObj(index -> get(String.valueOf(index)))
                .toList();
    }

    /** The names of the members of this object, sorted; empty for anything else. */
    public List<String> names() {
        return kind == Kind.OBJECT ? members.keySet().stream().sorted().toList() : List.of();
    }

    /**
     * Writes an object, with its members in the order of their names.
     *
     * @param members each a {@link CharSequence}, a value that was parsed, or a map of the same kind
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
            } else if (member.getValue() instanceof Json parsed) {
                parsed.writeTo(json);
            } else {
                throw new IllegalArgumentException(
                        "the member '" + member.getKey() + "' is neither text nor a map: give it as one of them");
            }
        }
        json.append('}');
    }

    private void writeTo(StringBuilder json) {
        switch (kind) {
            case OBJECT -> write(members, json);
            case ARRAY -> {
                json.append('[');
                for (int index = 0; index < members.size(); index++) {
                    json.append(index == 0 ? "" : ",");
                    get(String.valueOf(index)).writeTo(json);
                }
                json.append(']');
            }
            case STRING -> quote(text, json);
            case NUMBER_OR_BOOLEAN -> json.append(text);
            case NULL -> json.append("null");
        }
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
