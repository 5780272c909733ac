package io.mandate.keyspace.api;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** An immutable list that creates each key-value when it is read. Outcomes do not copy it. */
public abstract class KeyValueView extends AbstractList<KeyValue> implements RandomAccess {
    protected KeyValueView() {}

    static List<KeyValue> immutable(List<KeyValue> keyValues) {
        return keyValues instanceof KeyValueView ? keyValues : List.copyOf(keyValues);
    }
}
