package io.mandate.store.mongodb;

import com.mongodb.client.model.UpdateOptions;

/**
 * Supplies the upsert options and the error text for creating a document only if its {@code _id} is unique across
 * shards. In a collection that is sharded by other fields, each shard can have a document with the same {@code _id},
 * and neither an insert nor {@code updateOne} notices.
 *
 * <p>A router refuses an upsert by {@code updateMany} whose filter lacks a part of the shard key (MongoDB's manual,
 * "db.collection.updateMany()"). So such an upsert by {@code _id} is checked in the same step as it writes: also if the
 * collection was sharded a moment ago, for any user, and under the Stable API. Time series refuse it too.
 */
final class UniqueIds {
    /** The router's refusal. */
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
