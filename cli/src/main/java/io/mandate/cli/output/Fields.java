package io.mandate.cli.output;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One line of a command's result, as scripts get it: named values in a fixed order. Names and order are stable; new
 * fields come last. A value that is null is absent.
 */
public final class Fields {
    private static final String ABSENT = "-";

    private final JsonObject json = new JsonObject();
    private final JsonObject exactForms = new JsonObject();
    private final List<String> cells = new ArrayList<>();

    /** Adds a text. */
    public Fields with(String name, @Nullable String value) {
        return value == null ? absent(1) : with(name, ByteString.copyFromUtf8(value));
    }

    /** Adds a number. */
    public Fields with(String name, @Nullable Number value) {
        return value == null ? absent(1) : add(name, new JsonPrimitive(value), value.toString());
    }

    /**
     * Adds a token, a revision or a version. These can exceed 2^53, beyond which jq 1.6 and JavaScript round numbers.
     * So JSON also has the digits as a string, after the other fields, under the name followed by {@code String}.
     */
    public Fields withExact(String name, @Nullable Long value) {
        if (value != null) {
            exactForms.addProperty(name + "String", value.toString());
        }
        return with(name, value);
    }

    /** Adds a truth value. */
    public Fields with(String name, boolean value) {
        return add(name, new JsonPrimitive(value), Boolean.toString(value));
    }

    /** Adds bytes. Unless they are UTF-8, JSON has them under the name followed by {@code Base64}. */
    public Fields with(String name, ByteString value) {
        return value.isValidUtf8()
                ? add(name, new JsonPrimitive(value.toStringUtf8()), printable(value))
                : add(name + "Base64", new JsonPrimitive(base64(value)), printable(value));
    }

    /** Adds a nested object. Outside JSON, each of its fields is a column. */
    public Fields with(String name, Fields inner) {
        json.add(name, inner.json());
        cells.addAll(inner.cells);
        return this;
    }

    /** Adds an object whose names vary. Outside JSON, it is one column that holds the object as JSON text. */
    public Fields with(String name, Map<String, String> values) {
        JsonObject object = new JsonObject();
        new TreeMap<>(values).forEach(object::addProperty);
        return add(name, object, object.toString());
    }

    /** Adds an array. Outside JSON, it is one column that holds the array as JSON text. */
    public Fields with(String name, List<String> values) {
        JsonArray array = new JsonArray();
        values.forEach(array::add);
        return add(name, array, array.toString());
    }

    /** Adds columns without a value, so that later columns keep their positions. JSON gets no fields for them. */
    public Fields absent(int columns) {
        cells.addAll(Collections.nCopies(columns, ABSENT));
        return this;
    }

    private Fields add(String name, JsonElement value, String cell) {
        json.add(name, value);
        cells.add(cell);
        return this;
    }

    /** Rounds a number to the given decimals, for printing without an exponent; null for NaN and infinity. */
    public static @Nullable BigDecimal rounded(double value, int decimals) {
        return Double.isFinite(value) ? BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP) : null;
    }

    /**
     * Returns the bytes as text. Bytes that are not UTF-8 or have control characters would break rows or the terminal,
     * so they are returned in Base64 after the prefix {@code base64:}. Text that begins with this prefix is encoded
     * too.
     */
    public static String printable(ByteString bytes) {
        boolean printable = bytes.isValidUtf8()
                && bytes.toStringUtf8().chars().noneMatch(Character::isISOControl)
                && !bytes.toStringUtf8().startsWith("base64:");
        return printable ? bytes.toStringUtf8() : "base64:" + base64(bytes);
    }

    /** As {@link #printable(ByteString)}. */
    public static String printable(String text) {
        return printable(ByteString.copyFromUtf8(text));
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    JsonObject json() {
        JsonObject whole = json.deepCopy();
        exactForms.asMap().forEach(whole::add);
        return whole;
    }

    /** Returns the names of the fields, without the string copies of {@link #withExact}, which are not columns. */
    Set<String> names() {
        return json.keySet();
    }

    List<String> cells() {
        return cells;
    }
}
