package io.mandate.outbox;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes and reads payloads so that nothing of them is lost. No message quotes a payload. */
record PayloadText(Payloads json) {
    static final int BYTES_MAX = 256 << 10;

    private static final String REMEDY = "Make it a record of ids and values, with times as Instant";

    String write(Object payload) {
        String refusal = "a " + payload.getClass().getName() + " cannot be sent: ";
        String text;
        boolean isKept;
        try {
            text = json.write(payload);
            String again = json.write(Objects.requireNonNull(json.read(text, payload.getClass())));
            isKept = again.equals(text) || valuesOf(again).equals(valuesOf(text));
        } catch (Exception failure) {
            throw new IllegalArgumentException(
                    refusal + "the JSON library cannot write it and read it back. " + REMEDY, failure);
        }
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > BYTES_MAX) {
            throw new IllegalArgumentException(refusal + "it has " + bytes + " bytes of JSON," + " and the limit is "
                    + BYTES_MAX + ". Store the content elsewhere, and send its id");
        } else if (!isKept) {
            throw new IllegalArgumentException(
                    refusal + "the JSON library would give its handler" + " other values. " + REMEDY);
        }
        return text;
    }

    /** Throws also if the class lacks a field, as in a rollout, because libraries drop such a field in silence. */
    <T> T read(String text, Class<T> type) throws Exception {
        T payload = Objects.requireNonNull(json.read(text, type));
        String again;
        try {
            again = json.write(payload);
        } catch (Exception ofAGetter) {
            // A getter of this version needs a field that the message is too old to have.
            return payload;
        }
        if (!again.equals(text)
                && !valuesOf(again).keySet().containsAll(valuesOf(text).keySet())) {
            throw new NoSuchFieldException();
        }
        return payload;
    }

    /** Returns the values at each path, in an order that is the same for any order of a set. */
    private Map<String, List<String>> valuesOf(String text) throws Exception {
        Map<String, List<String>> values = new HashMap<>();
        addValues(json.read(text, Object.class), "", values);
        values.values().forEach(Collections::sort);
        return values;
    }

    private static void addValues(@Nullable Object value, String path, Map<String, List<String>> values) {
        switch (value) {
            case null -> {}
            case Map<?, ?> fields -> fields.forEach((name, field) -> addValues(field, path + "/" + name, values));
            case Collection<?> items -> items.forEach(item -> addValues(item, path + "/", values));
            default -> values.computeIfAbsent(path, _ -> new ArrayList<>()).add(value.toString());
        }
    }
}
