package io.mandate.store.dynamodb;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed DynamoDB table name or ARN. Requests use the original text, because the bare name from an ARN would refer to
 * a table in the caller's own account.
 *
 * @param region the region of the ARN; like the account, it is empty for a plain name
 */
record TableName(String text, String region, String account, String name) {
    private static final Pattern FORM =
            Pattern.compile("(?:arn:aws[a-z-]*:dynamodb:([a-z0-9-]+):(\\d{12}):table/)?([A-Za-z0-9_.-]{3,255})");

    /**
     * Parses a table name or an ARN.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    static TableName of(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is no name of a table: choose 3 to 255 letters, digits,"
                    + " dots, hyphens and underscores, such as mandate, or an ARN such as"
                    + " arn:aws:dynamodb:eu-central-1:123456789012:table/mandate");
        }
        return parts.group(1) == null
                ? new TableName(text, "", "", text)
                : new TableName(text, parts.group(1), parts.group(2), parts.group(3));
    }

    boolean isArn() {
        return !region.isEmpty();
    }

    /** Returns the table's ARN as it is written in an IAM policy. */
    String resource() {
        return isArn() ? text : "arn:aws:dynamodb:*:*:table/" + name;
    }

    /**
     * Returns the region for requests, or an empty string if the SDK must find it.
     *
     * @param named the region of the address or the client, or an empty string for none
     * @throws IllegalArgumentException if the ARN names another region
     */
    String regionWith(String named) {
        if (isArn() && !named.isEmpty() && !named.equals(region)) {
            throw new IllegalArgumentException("the table " + text + " cannot be reached in the region " + named
                    + ": give the address or the client the region " + region);
        }
        return isArn() ? region : named;
    }
}
