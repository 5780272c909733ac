package io.mandate.election.guard.http;

import io.mandate.election.guard.Fence;

/**
 * One version of a guarded object as it was read: the public {@link StoredObject}, plus the metadata that the guard
 * needs to check and prepare the next write.
 *
 * @param codings the content encodings that remain after the guard has removed its own gzip
 */
record Version(
        StoredObject object,
        Fence fence,
        Lineage lineage,
        DoneOperations operations,
        Codings codings,
        Attributes attributes) {}
