package io.mandate.election.guard.http;

import java.net.URI;
import java.net.http.HttpRequest;

/**
 * An attribute of a stored object that a plain GET does not return: its tags, ACL or access tier. A PUT resets the
 * attribute unless it sets it again, so the guard fetches it by a separate request before a write.
 */
enum Part {
    S3_TAGS("tagging", "x-amz-tagging", "tags", "s3:GetObjectTagging and s3:PutObjectTagging"),

    /** Tags that may exist although the GET had no tag count, which S3 sends only to callers that may read tags. */
    S3_UNCOUNTED_TAGS(S3_TAGS.query, S3_TAGS.header, S3_TAGS.noun, S3_TAGS.permissions),

    S3_ACL("acl", "x-amz-acl", "ACL", "s3:GetObjectAcl and s3:PutObjectAcl"),
    AZURE_TAGS("comp=tags", "x-ms-tags", "tags", "reading and writing of tags"),

    /** The access tier of an Azure blob, which only the response to a HEAD request contains. */
    AZURE_TIER("", "x-ms-access-tier", "tier", "reading of the blob's properties");

    private final String query;

    /** The name of the header that sets this part in a PUT. */
    final String header;

    final String noun;
    final String permissions;

    Part(String query, String header, String noun, String permissions) {
        this.query = query;
        this.header = header;
        this.noun = noun;
        this.permissions = permissions;
    }

    HttpRequest.Builder request(URI object) {
        if (this == AZURE_TIER) {
            return HttpRequest.newBuilder(object).method("HEAD", HttpRequest.BodyPublishers.noBody());
        }
        String before = object.getRawQuery() == null ? "" : object.getRawQuery() + "&";
        return HttpRequest.newBuilder(URI.create(
                object.getScheme() + "://" + object.getRawAuthority() + object.getRawPath() + "?" + before + query));
    }
}
