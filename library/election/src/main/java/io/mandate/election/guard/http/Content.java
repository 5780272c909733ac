package io.mandate.election.guard.http;

import io.mandate.election.guard.Guard;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The content of an object: its bytes and their media type. This class is immutable. Two contents are equal if both
 * their bytes and their media types are equal.
 *
 * @apiNote For applications.
 */
public final class Content {
    private static final String TYPE_DEFAULT = "application/octet-stream";

    private final byte[] bytes;
    private final String type;

    private Content(byte[] bytes, String type) {
        this.bytes = bytes;
        this.type = type;
    }

    /**
     * Returns a content with a copy of the bytes, and with the media type {@code application/octet-stream}. Use
     * {@link #as} for another media type.
     */
    public static Content of(byte[] bytes) {
        return new Content(bytes.clone(), TYPE_DEFAULT);
    }

    /**
     * Returns a content with the text in UTF-8, and with the media type {@code text/plain; charset=utf-8}.
     *
     * @throws IllegalArgumentException if the text contains half a surrogate pair
     */
    public static Content utf8(String text) {
        Guard.requireWholeCharacters("content", text);
        return new Content(text.getBytes(StandardCharsets.UTF_8), "text/plain; charset=utf-8");
    }

    /** Takes the array over: the caller gives up its right to write to it. */
    static Content owning(byte[] bytes) {
        return new Content(bytes, TYPE_DEFAULT);
    }

    /**
     * Returns a content with the same bytes and another media type, such as {@code application/json}. The guard sends
     * the media type in the {@code Content-Type} header.
     */
    public Content as(String mediaType) {
        return new Content(bytes, mediaType);
    }

    /** Returns a copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** The array itself; it must never be written to. */
    byte[] sharedBytes() {
        return bytes;
    }

    /** Returns the bytes, decoded as UTF-8. */
    public String utf8() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Returns the number of bytes. */
    public int size() {
        return bytes.length;
    }

    /** Returns the media type. */
    public String type() {
        return type;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Content that && Arrays.equals(bytes, that.bytes) && type.equals(that.type);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(bytes) + type.hashCode();
    }

    @Override
    public String toString() {
        return bytes.length + " bytes of " + type;
    }
}
