package io.mandate.verify.simulation.store;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Measures the objects that a request has built, by following their references. The result is the same on every JVM,
 * which a figure of the collector is not. The store's own objects, and the keys and values that they share, do not
 * count.
 */
final class Footprint {
    private static final int HEADER_BYTES = 12;
    private static final int REFERENCE_BYTES = 4;

    private record Shape(long bytes, List<Field> references) {}

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            long bytes = HEADER_BYTES;
            List<Field> references = new ArrayList<>();
            for (Class<?> part = type; isOurs(part); part = part.getSuperclass()) {
                for (Field field : part.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())) {
                        bytes += field.getType() == long.class ? Long.BYTES : REFERENCE_BYTES;
                        if (!field.getType().isPrimitive()) {
                            field.setAccessible(true);
                            references.add(field);
                        }
                    }
                }
            }
            return new Shape((bytes + 7) & ~7, references);
        }
    };

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> waiting = new ArrayDeque<>();

    private Footprint() {}

    /** Stops counting above {@code bytesMax}. */
    static long bytesOf(Object root, long bytesMax) {
        Footprint walk = new Footprint();
        walk.add(root);
        long bytes = 0;
        while (!walk.waiting.isEmpty() && bytes <= bytesMax) {
            bytes += walk.visit(walk.waiting.pop());
        }
        return bytes;
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("io.mandate.");
    }

    private static boolean isStored(Object object) {
        String name = object.getClass().getName();
        return name.startsWith("io.mandate.keyspace.index.") || name.equals("io.mandate.keyspace.state.State");
    }

    private void add(@Nullable Object object) {
        if (object != null && !(object instanceof byte[] || object instanceof Enum) && !isStored(object)) {
            if (seen.add(object)) {
                waiting.push(object);
            }
        }
    }

    private long visit(Object object) {
        if (object instanceof Object[] array) {
            for (Object element : array) {
                add(element);
            }
            return HEADER_BYTES + (long) REFERENCE_BYTES * array.length;
        }
        if (object instanceof Collection<?> collection && !isOurs(object.getClass())) {
            return visit(collection.toArray());
        }
        Shape shape = SHAPES.get(object.getClass());
        try {
            for (Field field : shape.references()) {
                add(field.get(object));
            }
        } catch (IllegalAccessException impossible) {
            throw new LinkageError("cannot read " + object.getClass(), impossible);
        }
        return shape.bytes();
    }
}
