package io.mandate.keyspace.index;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A map from ids to entries that have an id, for one writer and any number of readers. A consistent copy takes
 * microseconds whatever the size.
 *
 * <p>Open addressing in {@value #SHARDS} shards. Each shard grows separately, so no insertion moves a million entries.
 * A {@linkplain #capture() capture} copies the references to the shards and starts a new generation; a shard of an
 * older generation is copied before it is changed. The table takes about 7 bytes an entry in addition to the entries, a
 * {@code ConcurrentHashMap} 55.
 */
public class LongTable<E extends LongTable.Entry> implements Iterable<E> {
    private static final int SHARD_BITS = 10;
    private static final int SHARDS = 1 << SHARD_BITS;
    private static final int SLOTS_MIN = 4;

    /** An entry with its id. */
    public abstract static class Entry {
        private final long id;

        public Entry(long id) {
            this.id = id;
        }

        public final long id() {
            return id;
        }
    }

    /** Marks the slot of a removed entry, so that searches continue behind it. */
    private static final Entry REMOVED = new Entry(0) {};

    private static final class Shard {
        final AtomicReferenceArray<@Nullable Entry> slots;
        final long generation;
        int live;
        int used;

        Shard(int slotCount, long generation) {
            this.slots = new AtomicReferenceArray<>(slotCount);
            this.generation = generation;
        }

        /** A copy without removed entries, with a free slot for one more. */
        Shard copy(long newGeneration) {
            int slotCount = SLOTS_MIN;
            while (slotCount * 2 < (live + 1) * 3) {
                slotCount <<= 1;
            }
            Shard copy = new Shard(slotCount, newGeneration);
            for (int i = 0; i < slots.length(); i++) {
                Entry entry = slots.getPlain(i);
                if (entry != null && entry != REMOVED) {
                    copy.insert(entry);
                }
            }
            return copy;
        }

        /**
         * Returns the entry with an id, or null. Unlike {@link #find}, it is safe for readers: it reads each slot only
         * once, because the writer may change the slot between two reads.
         */
        @Nullable
        Entry get(long id) {
            int mask = slots.length() - 1;
            for (int slot = (int) mix(id) & mask; ; slot = (slot + 1) & mask) {
                Entry entry = slots.getAcquire(slot);
                if (entry == null || (entry != REMOVED && entry.id == id)) {
                    return entry;
                }
            }
        }

        /** The slot of {@code id}, or -1. There is always an empty slot, which ends the search. */
        private int find(long id) {
            int mask = slots.length() - 1;
            for (int slot = (int) mix(id) & mask; ; slot = (slot + 1) & mask) {
                Entry entry = slots.getPlain(slot);
                if (entry == null) {
                    return -1;
                }
                if (entry != REMOVED && entry.id == id) {
                    return slot;
                }
            }
        }

        void insert(Entry entry) {
            int mask = slots.length() - 1;
            int slot = (int) mix(entry.id) & mask;
            while (slots.getPlain(slot) != null) {
                slot = (slot + 1) & mask;
            }
            slots.setRelease(slot, entry);
            live++;
            used++;
        }

        /**
         * Whether the shard is worth shrinking. A fresh copy has at most three slots for each entry, so it is never
         * sparse.
         */
        boolean isSparse() {
            return slots.length() > 4 * (live + 1);
        }

        boolean isCrowded() {
            return (used + 1) * 4 > slots.length() * 3;
        }
    }

    /** The entries at the time of a capture. Thread-safe. */
    public static final class Captured<E extends Entry> {
        private final @Nullable Shard[] shards;

        private Captured(@Nullable Shard[] shards) {
            this.shards = shards;
        }

        public int parts() {
            return shards.length;
        }

        /** Visits the entries of one part, in no particular order. */
        public void forEach(int part, Consumer<E> each) {
            visit(shards[part], each);
        }
    }

    private final AtomicReferenceArray<@Nullable Shard> shards = new AtomicReferenceArray<>(SHARDS);
    private long generation;
    private final AtomicInteger size = new AtomicInteger();

    public int size() {
        return size.get();
    }

    /** The number of captures; an entry that was created in an older generation may be part of one. Writer only. */
    public long generation() {
        return generation;
    }

    @SuppressWarnings("unchecked") // only put() fills the slots
    @Nullable
    public E get(long id) {
        Shard shard = shards.getAcquire(shardOf(id));
        return shard == null ? null : (E) shard.get(id);
    }

    /** Adds an entry, or replaces the one with its id. Writer only. */
    public void put(E entry) {
        int index = shardOf(entry.id());
        Shard shard = shards.getPlain(index);
        if (shard == null) {
            shard = new Shard(SLOTS_MIN, generation);
        } else if (shard.generation != generation || shard.isCrowded()) {
            shard = shard.copy(generation);
        }
        int slot = shard.find(entry.id());
        if (slot >= 0) {
            shard.slots.setRelease(slot, entry);
        } else {
            shard.insert(entry);
            size.setRelease(size.getPlain() + 1);
        }
        shards.setRelease(index, shard);
    }

    /** Removes the entry with an id, if there is one. Writer only. */
    public void remove(long id) {
        int index = shardOf(id);
        Shard shard = shards.getPlain(index);
        if (shard == null || shard.find(id) < 0) {
            return;
        }
        if (shard.generation != generation || shard.isSparse()) {
            shard = shard.copy(generation);
        }
        shard.slots.setRelease(shard.find(id), REMOVED);
        shard.live--;
        size.setRelease(size.getPlain() - 1);
        shards.setRelease(index, shard.live == 0 ? null : shard);
    }

    /**
     * Iterates over the entries in no particular order. Concurrent changes may or may not be seen, because it copies
     * one shard at a time.
     */
    @Override
    public Iterator<E> iterator() {
        return new Iterator<>() {
            private final Queue<E> ofShard = new ArrayDeque<>();
            private int nextShard;

            @Override
            public boolean hasNext() {
                while (ofShard.isEmpty() && nextShard < SHARDS) {
                    LongTable.<E>visit(shards.getAcquire(nextShard++), ofShard::add);
                }
                return !ofShard.isEmpty();
            }

            @Override
            public E next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return ofShard.remove();
            }
        };
    }

    /** Captures the entries, in microseconds. Writer only. */
    public Captured<E> capture() {
        @Nullable Shard[] copy = new Shard[SHARDS];
        for (int i = 0; i < SHARDS; i++) {
            copy[i] = shards.getPlain(i);
        }
        generation++;
        return new Captured<>(copy);
    }

    @SuppressWarnings("unchecked") // only put() fills the slots
    private static <E extends Entry> void visit(@Nullable Shard shard, Consumer<E> each) {
        if (shard == null) {
            return;
        }
        for (int i = 0; i < shard.slots.length(); i++) {
            Entry entry = shard.slots.getAcquire(i);
            if (entry != null && entry != REMOVED) {
                each.accept((E) entry);
            }
        }
    }

    private static int shardOf(long id) {
        return (int) (mix(id) >>> (64 - SHARD_BITS));
    }

    /** Distributes consecutive ids (the finalizer of SplitMix64). */
    private static long mix(long id) {
        long z = id + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
