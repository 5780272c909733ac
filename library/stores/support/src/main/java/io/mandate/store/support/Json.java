package io.mandate.store.support;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a JSON value (RFC 8259) that Gson has parsed, for reading the responses of stores. Numbers and
 * booleans are kept as text, so no precision is lost. Reading a missing value returns an empty result instead of
 * throwing.
 *
 * @apiNote For integrations.
 */
public final class Json {
    /** The value that stands for a missing member and for JSON's {@code null}. Compare with it by identity. */
    public static final Json ABSENT = new Json(JsonNull.INSTANCE);

    /** The limit of nesting, which is ample because Kubernetes objects have about ten levels. */
    private static final int DEPTH_MAX = 100;

    private static final Pattern INDEX = Pattern.compile("0|[1-9][0-9]{0,8}");

    /** Gson tells its position only in a text, which also quotes the names of members. */
    private static final Pattern POSITION = Pattern.compile(" at line \\d+ column \\d+");

    private final JsonElement value;

    private Json(JsonElement value) {
        this.value = value;
    }

    private static Json of(@Nullable JsonElement value) {
        return value == null || value.isJsonNull() ? ABSENT : new Json(value);
    }

    /**
     * Parses a complete JSON document. If an object repeats a name, the last value wins.
     *
     * @throws IllegalArgumentException if the text is not JSON, or is nested more than 100 levels deep. The message
     *     gives the position, and quotes nothing, because the text may be a secret
     */
    public static Json parse(String text) {
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(DEPTH_MAX);
        try {
            var _ = reader.peek(); // Throws for an empty text, which the parser would take for null.
            JsonElement value = JsonParser.parseReader(reader);
            var _ = reader.peek(); // Throws if anything follows the value.
            return of(value);
        } catch (IOException | JsonParseException quotesTheText) {
            Matcher position = POSITION.matcher(reader.toString());
            throw new IllegalArgumentException("it is malformed, cut off, or deeper than " + DEPTH_MAX + " levels"
                    + (position.find() ? position.group() : ""));
        }
    }

    /** Returns whether this object has a member with the given name, even if its value is {@code null}. */
    public boolean has(String name) {
        return value instanceof JsonObject object && object.has(name);
    }

    /**
     * Returns the value at a path, or {@link #ABSENT} if there is none.
     *
     * @param path a member name for each object on the path, and a zero-based decimal index for each array
     */
    public Json get(String... path) {
        Json found = this;
        for (String name : path) {
            found = found.child(name);
        }
        return found;
    }

    private Json child(String name) {
        return switch (value) {
            case JsonObject object -> of(object.get(name));
            case JsonArray array
            when INDEX.matcher(name).matches() -> {
                int index = Integer.parseInt(name);
                yield index < array.size() ? of(array.get(index)) : ABSENT;
            }
            default -> ABSENT;
        };
    }

    /**
     * Returns the text of the string, number or boolean at a {@linkplain #get path}, or an empty string for any other
     * value.
     */
    public String text(String... path) {
        return get(path).value instanceof JsonPrimitive primitive ? primitive.getAsString() : "";
    }

    /** Returns the elements of this array in order, or an empty list if this value is not an array. */
    public List<Json> elements() {
        return value instanceof JsonArray array
                ? array.asList().stream().map(Json::of).toList()
                : List.of();
    }

    /** Returns the sorted member names of this object, or an empty list if this value is not an object. */
    public List<String> names() {
        return value instanceof JsonObject object
                ? object.keySet().stream().sorted().toList()
                : List.of();
    }

    /**
     * Returns the JSON text of an object, with the members of each map sorted by name.
     *
     * @param members the members, each of whose values is a {@link CharSequence}, a parsed {@code Json} value, or
     *     another such map
     * @throws IllegalArgumentException if a value has any other type
     */
    public static String write(Map<String, ?> members) {
        return objectOf(members).toString();
    }

    private static JsonObject objectOf(Map<?, ?> members) {
        JsonObject object = new JsonObject();
        new TreeMap<>(members).forEach((name, member) -> object.add(name.toString(), elementOf(name, member)));
        return object;
    }

    private static JsonElement elementOf(Object name, @Nullable Object member) {
        return switch (member) {
            case Map<?, ?> members -> objectOf(members);
            case CharSequence text -> new JsonPrimitive(text.toString());
            case Json parsed -> parsed.value;
            case null, default ->
                throw new IllegalArgumentException(
                        "the member '" + name + "' is neither text nor a map: give it as one of them");
        };
    }
}
