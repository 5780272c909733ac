package io.mandate.election.guard.http;

import io.mandate.election.guard.Fence;
import java.net.URI;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A request to an object store, before it is translated to HTTP: a read of the object, a read of one {@link Part} such
 * as its tags, or a conditional write.
 *
 * @param upload what to write; null to read
 * @param part the part to read; null to read or write the object itself
 */
record ObjectRequest(
        URI uri, @Nullable Upload upload, @Nullable Part part) {
    /**
     * A conditional write.
     *
     * @param lineage the ids of the object's latest writes, with the id of this write first
     * @param etag the ETag of the version that the write replaces; null if the object must not exist yet
     * @param codings the content encodings of the content, without the gzip that the guard adds
     */
    record Upload(
            Content content,
            DoneOperations operations,
            Fence fence,
            Lineage lineage,
            @Nullable String etag,
            Codings codings,
            Attributes attributes) {
        /** A write that keeps nothing of an earlier version. */
        Upload(Content content, DoneOperations operations, Fence fence, Lineage lineage, @Nullable String etag) {
            this(content, operations, fence, lineage, etag, Codings.NONE, Attributes.NONE);
        }

        /** Returns this write with the attributes of the version that it replaces. */
        Upload keeping(Version present) {
            Codings had = present.codings();
            if (Arrays.equals(content.sharedBytes(), present.object().content().sharedBytes())) {
                return with(had, present.attributes());
            }
            if (had.areRecognizable()) {
                return with(had.ofReplacement(content.sharedBytes()), present.attributes());
            }
            String problem = "its Content-Encoding " + had.text() + ", because the guard cannot tell whether the new"
                    + " content has it too: have the signer set that header, with gzip last unless ETags are OF_WRITE";
            return with(had, present.attributes().withObstacle(Codings.HEADER, problem));
        }

        Upload with(Codings nextCodings, Attributes nextAttributes) {
            return new Upload(content, operations, fence, lineage, etag, nextCodings, nextAttributes);
        }
    }

    ObjectRequest(URI uri, @Nullable Upload upload) {
        this(uri, upload, null);
    }

    static ObjectRequest read(URI uri) {
        return new ObjectRequest(uri, null);
    }

    /** Returns the object's URI for use in messages. The query is omitted, because it may contain a signature. */
    static String name(URI uri) {
        return uri.getScheme() + "://" + uri.getRawAuthority() + uri.getRawPath();
    }
}
