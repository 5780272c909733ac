package io.mandate.store.mongodb;

import com.mongodb.client.model.UpdateOptions;

/**
 * Supplies the upsert options and the error text for creating a document only if its {@code _id} is unique across
 * shards. In a collection that is sharded by other fields, each shard can have a document with the same {@code _id},
 * and neither an insert nor {@code updateOne} notices.
 *
 * <p>A router refuses an upsert by {@code updateMany} whose filter lacks a part of the shard key (MongoDB's manual,
 * "db.collection.updateMany()"). An upsert by {@code _id} therefore checks the shard key atomically with its write.
 * That works even if the collection was sharded a moment ago, needs no special privilege, and is allowed under the
 * Stable API. A time series collection refuses such an upsert too.
 */
final class UniqueIds {
    /** The error code with which a router refuses an upsert whose filter lacks a part of the shard key. */
    static final int SHARD_KEY_NOT_FOUND = 61;

    private UniqueIds() {}

    /** Returns the options for an {@code updateMany} whose filter has an equality only on {@code _id}. */
    static UpdateOptions upsert() {
        return new UpdateOptions().upsert(true);
    }

    /** Why the router has refused, and what to do. */
    static String refusal(String collection) {
        return collection + " is sharded by other fields than _id, so two shards could have the same _id; shard it by"
                + " _id, or not at all";
    }
}
