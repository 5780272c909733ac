package io.mandate.keyspace.api;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * An immutable list that creates each {@link KeyValue} only when it is read, to keep large responses small in memory.
 * An {@link Outcome} makes a defensive copy of any other list, but not of this one.
 */
public abstract class KeyValueView extends AbstractList<KeyValue> implements RandomAccess {
    protected KeyValueView() {}

    static List<KeyValue> immutable(List<KeyValue> keyValues) {
        return keyValues instanceof KeyValueView ? keyValues : List.copyOf(keyValues);
    }
}
