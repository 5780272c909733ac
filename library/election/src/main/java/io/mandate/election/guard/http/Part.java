package io.mandate.election.guard.http;

import java.net.URI;
import java.net.http.HttpRequest;

/** What an object shows only to a request of its own, and loses in a PUT that does not set it. */
enum Part {
    S3_TAGS("tagging", "x-amz-tagging", "tags", "s3:GetObjectTagging and s3:PutObjectTagging"),

    /** S3 counts an object's tags only for those who may read them, so that it may have some without a count. */
    S3_UNCOUNTED_TAGS(S3_TAGS.query, S3_TAGS.header, S3_TAGS.noun, S3_TAGS.permissions),

    S3_ACL("acl", "x-amz-acl", "ACL", "s3:GetObjectAcl and s3:PutObjectAcl"),
    AZURE_TAGS("comp=tags", "x-ms-tags", "tags", "reading and writing of tags"),

    /** Only the answer to a HEAD names it. */
    AZURE_TIER("", "x-ms-access-tier", "tier", "reading of the blob's properties");

    private final String query;

    /** Sets the part in a PUT. */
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
