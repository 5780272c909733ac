package io.mandate.outbox;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes and reads payloads so that nothing of them is lost. No message quotes a payload. */
record PayloadText(Payloads json) {
    static final int BYTES_MAX = 256 << 10;

    private static final String REMEDY = "Make it a record of ids and values, with Instant for times";

    String write(Object payload) {
        String refusal = "a " + payload.getClass().getName() + " cannot be sent: ";
        String text;
        boolean isKept;
        try {
            text = json.write(payload);
            isKept = SameValues.in(payload, json.read(text, payload.getClass()));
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
                    refusal + "it does not equal what the JSON library reads back. " + REMEDY);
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
        if (!again.equals(text) && !pathsOf(again).containsAll(pathsOf(text))) {
            throw new NoSuchFieldException();
        }
        return payload;
    }

    private Set<String> pathsOf(String text) throws Exception {
        Set<String> paths = new HashSet<>();
        addPaths(json.read(text, Object.class), "", paths);
        return paths;
    }

    private static void addPaths(@Nullable Object value, String path, Set<String> paths) {
        switch (value) {
            case null -> {}
            case Map<?, ?> fields -> fields.forEach((name, field) -> addPaths(field, path + "/" + name, paths));
            case Collection<?> items -> items.forEach(item -> addPaths(item, path + "/", paths));
            default -> paths.add(path);
        }
    }
}
