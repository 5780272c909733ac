package io.mandate.outbox;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares a payload with its copy field by field, because the {@code equals} of an entity looks only at its id. */
final class SameValues {
    private SameValues() {}

    static boolean in(@Nullable Object one, @Nullable Object other) throws IllegalAccessException {
        if (one == null || other == null || one == other) {
            return one == other;
        } else if (one instanceof Collection<?> items && other instanceof List<?> copies) {
            return inAll(new ArrayList<>(items), copies);
        } else if (one instanceof Object[] items && other instanceof Object[] copies) {
            return inAll(Arrays.asList(items), Arrays.asList(copies));
        } else if (one instanceof Map<?, ?> map && other instanceof Map<?, ?> copy) {
            return map.keySet().equals(copy.keySet())
                    && inAll(
                            new ArrayList<>(map.values()),
                            map.keySet().stream().map(copy::get).toList());
        } else if (one.getClass().getModule().isNamed() || one.getClass().isArray() || one instanceof Set) {
            return Objects.deepEquals(one, other);
        }
        return one.getClass() == other.getClass() && inFields(one, other);
    }

    private static boolean inAll(List<?> items, List<?> copies) throws IllegalAccessException {
        boolean isSame = items.size() == copies.size();
        for (int i = 0; isSame && i < items.size(); i++) {
            isSame = in(items.get(i), copies.get(i));
        }
        return isSame;
    }

    private static boolean inFields(Object one, Object other) throws IllegalAccessException {
        for (Class<?> type = one.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                boolean counts = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
                if (counts && !(field.trySetAccessible() ? in(field.get(one), field.get(other)) : one.equals(other))) {
                    return false;
                }
            }
        }
        return true;
    }
}
