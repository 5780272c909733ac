package io.mandate.server.backup.etcd;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.MalformedDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The buckets of a bbolt file: sorted tables, each of which can be read once. Not thread-safe. */
final class BoltBuckets {
    /**
     * The size of the header in a bucket's value: the number of its root page, and a counter. A small bucket has the
     * root 0, and its only page follows in the same value.
     */
    private static final int BUCKET_HEADER_BYTES = 16;

    /** No valid tree is this deep: even with only two children for each branch, it would not fit into a file. */
    private static final int DEPTH_MAX = 64;

    private final BoltPages pages;
    private final Map<String, Bytes> buckets = new LinkedHashMap<>();

    BoltBuckets(BoltPages pages) throws IOException {
        this.pages = pages;
        walk(pages.root(), 1, Bytes.EMPTY, entry -> {
            if (!entry.isBucket() || entry.value().size() < BUCKET_HEADER_BYTES) {
                throw new MalformedDataException("the entry " + entry.key() + " among its buckets is no bucket");
            }
            buckets.put(entry.key().toString(), entry.value());
        });
    }

    Set<String> names() {
        return buckets.keySet();
    }

    /** Passes the keys and values of a bucket in the order of the keys; none if there is no such bucket. */
    void forEach(String name, BiConsumer<Bytes, Bytes> action) throws IOException {
        Bytes bucket = buckets.get(name);
        if (bucket == null) {
            return;
        }
        ByteBuffer value = ByteBuffer.wrap(bucket.sharedArray()).order(ByteOrder.LITTLE_ENDIAN);
        long rootPage = value.getLong(0);
        BoltPage root = rootPage == 0
                ? new BoltPage("the page of the bucket " + name, value.position(BUCKET_HEADER_BYTES))
                : pages.page(rootPage);
        walk(root, 1, Bytes.EMPTY, entry -> {
            if (entry.isBucket()) {
                throw new UnknownContentException("the bucket " + entry.key() + " within the bucket " + name);
            }
            action.accept(entry.key(), entry.value());
        });
    }

    /**
     * Passes the entries of a subtree to {@code action}, and checks that their keys ascend from {@code before}. Returns
     * the last key visited.
     */
    private Bytes walk(BoltPage page, int depth, Bytes before, Consumer<BoltPage.Entry> action) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new MalformedDataException("a tree has more than " + DEPTH_MAX + " levels");
        }
        Bytes last = before;
        for (int index = 0; index < page.count(); index++) {
            if (page.isLeaf()) {
                BoltPage.Entry entry = page.entry(index);
                if (entry.key().compareTo(last) <= 0) {
                    throw new MalformedDataException("the entry " + entry.key() + " of a tree is out of order");
                }
                action.accept(entry);
                last = entry.key();
            } else {
                last = walk(pages.page(page.child(index)), depth + 1, last, action);
            }
        }
        return last;
    }
}
