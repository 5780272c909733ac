package io.mandate.election.guard.http;

import io.mandate.election.guard.Fence;

/**
 * One version of a guarded object as it was read: the public {@link StoredObject}, plus the metadata that the guard
 * needs to check and prepare the next write.
 *
 * @param codings the content encodings of the content as the work sees it, without the gzip that the guard has unpacked
 */
record Version(
        StoredObject object,
        Fence fence,
        Lineage lineage,
        DoneOperations operations,
        Codings codings,
        Attributes attributes) {}
