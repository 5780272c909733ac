package io.mandate.store.support;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * An immutable JSON value (RFC 8259), with just enough features to read the responses of stores. Numbers and booleans
 * are kept as text, so no precision is lost. Reading a missing value returns an empty result instead of throwing.
 *
 * @apiNote For integrations.
 */
public final class Json {
    /** The value that stands for a missing member and for JSON's {@code null}. Compare with it by identity. */
    public static final Json ABSENT = new Json(Map.of(), Kind.NULL, "");

    private enum Kind {
        OBJECT,
        ARRAY,
        STRING,
        NUMBER_OR_BOOLEAN,
        NULL
    }

    /** The members of an object, or the elements of an array under the names 0, 1 and so on. */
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
     * Parses a complete JSON document. If an object repeats a name, the last value wins.
     *
     * @throws IllegalArgumentException if the text is not JSON, or is nested more than 100 levels deep. The message
     *     gives the position, and quotes at most one character
     */
    public static Json parse(String text) {
        return JsonParser.parse(text);
    }

    /** Returns whether this object has a member with the given name, even if its value is {@code null}. */
    public boolean has(String name) {
        return members.containsKey(name);
    }

    /**
     * Returns the value at a path, or {@link #ABSENT} if there is none.
     *
     * @param path a member name for each object on the path, and a zero-based decimal index for each array
     */
    public Json get(String... path) {
        Json found = this;
        for (String name : path) {
            found = found.members.getOrDefault(name, ABSENT);
        }
        return found;
    }

    /**
     * Returns the text of the string, number or boolean at a {@linkplain #get path}, or an empty string for any other
     * value.
     */
    public String text(String... path) {
        return get(path).text;
    }

    /** Returns the elements of this array in order, or an empty list if this value is not an array. */
    public List<Json> elements() {
        return IntStream.range(0, kind == Kind.ARRAY ? members.size() : 0)
                .mapToObj(index -> get(String.valueOf(index)))
                .toList();
    }

    /** Returns the sorted member names of this object, or an empty list if this value is not an object. */
    public List<String> names() {
        return kind == Kind.OBJECT ? members.keySet().stream().sorted().toList() : List.of();
    }

    /**
     * Returns the JSON text of an object, with its members sorted by name.
     *
     * @param members the members, each of whose values is a {@link CharSequence}, a parsed {@code Json} value, or
     *     another such map
     * @throws IllegalArgumentException if a value has any other type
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
