package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.mandate.election.guard.Guard;
import io.mandate.election.store.Entry;
import io.mandate.election.store.RequestLimits;
import io.mandate.etcdapi.Compare;
import io.mandate.etcdapi.RequestOp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the changes of one {@link StoreGuard} write, which are applied atomically. Keys are full keys of the store,
 * and are not relative to the resource.
 *
 * <p>An instance is valid only while the work that received it runs. This class is not thread-safe.
 *
 * @apiNote For applications.
 */
public final class StoreChanges {
    /**
     * The maximum number of changes and expectations in one write, which leaves room for the guard's own within etcd's
     * limit of 128. {@link StoreGuard#once} uses two of them.
     */
    public static final int CHANGES_MAX = 100;

    private static final int VALUE_BYTES_MAX = 1 << 20;

    private final List<Compare> expected = new ArrayList<>();
    private final List<RequestOp> operations = new ArrayList<>();
    private final Set<ByteString> written = new HashSet<>();
    private final Set<ByteString> deleted = new HashSet<>();

    private volatile boolean taken;

    StoreChanges() {}

    /**
     * Adds a write of a key, with a value of up to 1 MiB in UTF-8.
     *
     * @throws IllegalArgumentException if this write already puts or deletes the key, if the key or the value is too
     *     long, or if either contains an unpaired surrogate
     */
    public StoreChanges put(String key, String value) {
        Guard.requireWholeCharacters("value of key '" + key + "'", value);
        return put(key, ByteString.copyFromUtf8(value));
    }

    /** Adds a write of a key with a binary value. See {@link #put(String, String)}. */
    public StoreChanges put(String key, byte[] value) {
        return put(key, ByteString.copyFrom(value));
    }

    private StoreChanges put(String key, ByteString value) {
        requireLent();
        if (value.size() > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("a value of " + value.size() + " bytes is longer than " + VALUE_BYTES_MAX
                    + ": keep large data elsewhere and its name here");
        }
        ByteString bytes = key(key);
        if (deleted.contains(bytes) || !written.add(bytes)) {
            throw changedTwice(key);
        }
        operations.add(Transactions.put(bytes, value, 0));
        return checked();
    }

    /** Adds the deletion of a key. Deleting a key that does not exist has no effect. */
    public StoreChanges delete(String key) {
        requireLent();
        ByteString bytes = key(key);
        if (written.contains(bytes)) {
            throw changedTwice(key);
        }
        deleted.add(bytes);
        operations.add(Transactions.delete(bytes));
        return checked();
    }

    /**
     * Adds the condition that a key has the given version. If the condition does not hold, the write is a conflict and
     * changes nothing.
     *
     * @param version the expected {@link Entry#version}, or 0 if the key must not exist
     */
    public StoreChanges expect(String key, long version) {
        requireLent();
        expected.add(Transactions.isAt(key(key), version));
        return checked();
    }

    private static ByteString key(String key) {
        RequestLimits.requireKey(key);
        return ByteString.copyFromUtf8(key);
    }

    /**
     * Returns the exception for a key that is changed twice. etcd would refuse the transaction too, but without naming
     * the key.
     */
    private static IllegalArgumentException changedTwice(String key) {
        return new IllegalArgumentException("the key '" + key + "' is changed twice in one write, whose changes take"
                + " effect together: make only the last change");
    }

    private StoreChanges checked() {
        if (operations.size() + expected.size() > CHANGES_MAX) {
            throw new IllegalArgumentException("more than " + CHANGES_MAX + " changes and expectations in one write,"
                    + " of which once(…) takes two: split it");
        }
        return this;
    }

    private void requireLent() {
        if (taken) {
            throw new IllegalStateException("these changes were already submitted: make changes only within the"
                    + " function that receives them, and begin another write for further changes");
        }
    }

    /** Marks the changes as submitted, so that no more can be added. */
    void take() {
        taken = true;
    }

    List<Compare> expected() {
        return expected;
    }

    List<RequestOp> operations() {
        return operations;
    }
}
